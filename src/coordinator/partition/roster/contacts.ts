/** What a node has heard of the others. Time is counted in rounds, so a node that was suspended suspects nobody. */
import { type HostPort, hostPortText } from '../../../rings/messages/client-address.js';
import type { Member, Report } from './roster.js';

/** A report is used for this many rounds. */
const FRESH_ROUNDS = 2;
/** A member that has not answered for this many rounds is silent. */
export const SILENT_ROUNDS = 6;

/** Why a call has failed (lifecycle/place/contacts.ts). */
export interface Failure {
  readonly kind: 'absent' | 'silent' | 'waiting' | 'refused';
  readonly reason: string;
}

export class Contacts {
  round = 0;
  /** By incarnation. */
  readonly #reports = new Map<string, { readonly report: Report; readonly round: number }>();
  /** By member: the round of its last reply, or in which it was first asked. */
  readonly #answeredIn = new Map<string, number>();
  /** The members at whose address another incarnation has answered. */
  readonly #gone = new Set<string>();
  /** By address, the outcome of the last call. */
  readonly #outcomes = new Map<string, Failure | string>();

  /** Forgets all but these members and addresses. */
  beginRound(members: readonly Member[], addresses: readonly HostPort[]): void {
    const isMember = (id: string): boolean => members.some((member) => member.id === id);
    const texts = addresses.map(hostPortText);
    this.round++;
    for (const [id, { round }] of this.#reports) if (this.round - round > FRESH_ROUNDS) this.#reports.delete(id);
    for (const id of this.#answeredIn.keys()) if (!isMember(id)) this.#answeredIn.delete(id);
    for (const id of this.#gone) if (!isMember(id)) this.#gone.delete(id);
    for (const text of this.#outcomes.keys()) if (!texts.includes(text)) this.#outcomes.delete(text);
    for (const { id } of members) if (!this.#answeredIn.has(id)) this.#answeredIn.set(id, this.round);
  }

  /** The recent reports of other nodes. */
  get reports(): Report[] {
    return Array.from(this.#reports.values(), ({ report }) => report);
  }

  noteReport(report: Report): void {
    this.#reports.set(report.self.id, { report, round: this.round });
  }

  /** `expected` are the members that had this address when the request was sent, in `cluster`. */
  noteReply(address: HostPort, reply: Report, expected: readonly Member[], cluster: string): void {
    this.#outcomes.set(hostPortText(address), reply.self.id);
    for (const { id } of expected) {
      if (id === reply.self.id && (reply.cluster || cluster) === cluster) this.#answeredIn.set(id, this.round);
      else this.#gone.add(id);
    }
  }

  noteFailure(address: HostPort, failure: Failure): void {
    this.#outcomes.set(hostPortText(address), failure);
  }

  /** The incarnation that has answered, or the failure. Undefined while the first call lasts. */
  outcomeAt(address: HostPort): Failure | string | undefined {
    return this.#outcomes.get(hostPortText(address));
  }

  isGone({ id }: Member): boolean {
    return this.#gone.has(id);
  }

  roundsWithout({ id }: Member): number {
    return this.round - (this.#answeredIn.get(id) ?? this.round);
  }

  isSilent(member: Member): boolean {
    const outcome = this.outcomeAt(member.address);
    const isAbsent = typeof outcome === 'object' && outcome.kind === 'absent';
    return this.isGone(member) || this.roundsWithout(member) > (isAbsent ? 1 : SILENT_ROUNDS);
  }
}
