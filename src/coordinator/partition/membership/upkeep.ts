/** Carries out a leader's steps about its group's members (partition/plan/steps.ts). */
import type { AdminAction } from '../../../rings/messages/consensus.js';
import { mustSettle, nextStep, type Step } from '../plan/steps.js';
import type { View } from '../plan/view.js';
import { isDescribed, type MembershipParts, type OwnGroup } from './own-group.js';

/** See `mustSettle`. */
const SETTLE_MS = 1200;

export class Upkeep {
  readonly #parts: MembershipParts;
  readonly #own: OwnGroup;
  #due = { step: '', since: 0 };
  #isRunning = false;

  constructor(parts: MembershipParts, own: OwnGroup) {
    this.#parts = parts;
    this.#own = own;
  }

  review(view: View): void {
    const group = view.groups.find(({ id }) => id === this.#own.state?.id);
    const step = group && isDescribed(this.#parts, this.#own) ? nextStep(view, group) : undefined;
    const now = this.#parts.elapsed();
    const text = JSON.stringify(step ?? null);
    if (text !== this.#due.step) this.#due = { step: text, since: now };
    if (group === undefined || step === undefined || this.#isRunning) return;
    if (mustSettle(view, group, step) && now < this.#due.since + SETTLE_MS) return;
    this.#isRunning = true;
    void this.#run(step)
      .then(
        () => step.type === 'promote' || this.#parts.log.notice('the group was changed', { ...step }),
        ({ message }: Error) => this.#parts.log.verbose('the group was not changed', { ...step, error: message }),
      )
      .finally(() => {
        this.#isRunning = false;
        this.#due = { step: '', since: 0 };
      });
  }

  async #run(step: Step): Promise<void> {
    if (step.type === 'retire') return this.#own.propose(step);
    const outcome = await this.#parts.replication()?.administer(actionOf(step));
    if (outcome?.error !== undefined) throw new Error(outcome.error);
  }
}

function actionOf(step: Exclude<Step, { type: 'retire' }>): AdminAction {
  if (step.type === 'invite') return { action: 'add', id: step.node, address: step.address, asVoter: false };
  return step.type === 'transfer' ? { action: step.type, target: step.node } : { action: step.type, id: step.node };
}
