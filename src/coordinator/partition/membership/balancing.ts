/** Starts the balancer's moves (partition/plan/balancer.ts), and cancels this group's own move if it stalls. */
import { Balancer } from '../plan/balancer.js';
import type { Move } from '../plan/choose.js';
import { coordinatorOf, type View } from '../plan/view.js';
import type { MembershipParts, OwnGroup } from './own-group.js';

/** Longer than a target may take to delete the keys of an earlier attempt. */
const STALLED_MS = 75_000;

export class Balancing {
  readonly #parts: MembershipParts;
  readonly #own: OwnGroup;
  readonly #balancer = new Balancer();
  #progress = { mark: '', at: 0 };

  constructor(parts: MembershipParts, own: OwnGroup) {
    this.#parts = parts;
    this.#own = own;
  }

  review(view: View): void {
    const now = this.#parts.elapsed();
    this.#cancelIfStalled(now);
    const move = this.#balancer.plan(view, now);
    if (move === undefined || coordinatorOf(view)?.id !== this.#own.state?.id) return;
    const forget = this.#balancer.traffic.ask(move, now);
    this.#start(move).catch(({ message: error }: Error) => {
      forget();
      this.#parts.log.verbose('a move has not started', { from: move.from, to: move.to, error });
    });
  }

  async #start({ from, to, bins }: Move): Promise<void> {
    const own = this.#own;
    if (from === own.state?.id) await own.move(to, bins);
    else await own.links.callGroup(from, ['GROUP', 'MOVE', to, ...bins], { purpose: 'balance' });
  }

  #cancelIfStalled(now: number): void {
    const running = this.#own.moves.mover.reports.find(({ endMs }) => endMs === 0);
    const mark = running === undefined ? '' : `${running.number} ${running.phase} ${running.sentBytes}`;
    if (mark !== this.#progress.mark) this.#progress = { mark, at: now };
    if (running === undefined || now - this.#progress.at < STALLED_MS) return;
    this.#progress.at = now;
    // A sealed move can't be cancelled. Its mover keeps asking the target.
    this.#own.propose({ type: 'cancel', number: running.number }).catch(() => {});
  }
}
