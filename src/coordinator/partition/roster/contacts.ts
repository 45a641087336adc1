/** What the other nodes have said about the roster. Whether they answer at all is in links/liveness.ts. */
import { type HostPort, hostPortText } from '../../../rings/messages/client-address.js';
import { LEASE_ROUNDS } from '../../../rings/messages/trouble.js';
import type { Liveness } from '../links/liveness.js';
import type { Member, Report } from './roster.js';

/** A report is used for this many rounds. */
const FRESH_ROUNDS = 2;

/** Why a call has failed (lifecycle/place/contacts.ts). */
export interface Failure {
  readonly kind: 'absent' | 'silent' | 'waiting' | 'refused';
  readonly reason: string;
  /** The machine has answered that no process has the port. */
  readonly isClosed?: boolean;
}

export class Contacts {
  readonly #liveness: Liveness;
  readonly #roundMs: number;
  round = 0;
  /** By incarnation. */
  readonly #reports = new Map<string, { readonly report: Report; readonly round: number }>();
  /** By member: the round in which it was first asked. Any earlier silence at its address was another's. */
  readonly #firstAskedIn = new Map<string, number>();
  /** By member that stops, whether it has left keys behind. */
  readonly #stopping = new Map<string, boolean>();
  /** The members at whose address another incarnation has answered. */
  readonly #gone = new Set<string>();
  /** By address, the outcome of the last call. */
  readonly #outcomes = new Map<string, Failure | string>();

  constructor(liveness: Liveness, roundMs: number) {
    this.#liveness = liveness;
    this.#roundMs = roundMs;
  }

  /** Forgets all but these members and addresses. */
  beginRound(members: readonly Member[], addresses: readonly HostPort[]): void {
    const isMember = (id: string): boolean => members.some((member) => member.id === id);
    const texts = addresses.map(hostPortText);
    this.round++;
    for (const [id, { round }] of this.#reports) if (this.round - round > FRESH_ROUNDS) this.#reports.delete(id);
    for (const known of [this.#firstAskedIn, this.#gone, this.#stopping])
      for (const id of known.keys()) if (!isMember(id)) known.delete(id);
    for (const text of this.#outcomes.keys()) if (!texts.includes(text)) this.#outcomes.delete(text);
    for (const { id } of members) if (!this.#firstAskedIn.has(id)) this.#firstAskedIn.set(id, this.round);
  }

  /** The recent reports of other nodes. */
  get reports(): Report[] {
    return Array.from(this.#reports.values(), ({ report }) => report);
  }

  noteReport(report: Report): void {
    this.#reports.set(report.self.id, { report, round: this.round });
    if (report.isStopping === true && !this.isStopping(report.self)) this.#stopping.set(report.self.id, false);
  }

  /** Returns whether that is news about a member. */
  noteLeftKeys({ id }: Member): boolean {
    const isNews = this.#firstAskedIn.has(id) && this.#stopping.get(id) !== true;
    this.#stopping.set(id, true);
    return isNews;
  }

  /** `expected` are the members that had this address when the request was sent, in `cluster`. */
  noteReply(address: HostPort, reply: Report, expected: readonly Member[], cluster: string): void {
    this.#outcomes.set(hostPortText(address), reply.self.name);
    this.#liveness.noteAnswer(address);
    for (const { id } of expected)
      if (id !== reply.self.id || (reply.cluster || cluster) !== cluster) this.#gone.add(id);
  }

  noteFailure(address: HostPort, failure: Failure): void {
    this.#outcomes.set(hostPortText(address), failure);
    this.#liveness.noteFailure(address, failure.kind !== 'silent');
  }

  /** The name of the node that has answered, or the failure. Undefined while the first call lasts. */
  outcomeAt(address: HostPort): Failure | string | undefined {
    return this.#outcomes.get(hostPortText(address));
  }

  isGone({ id }: Member): boolean {
    return this.#gone.has(id);
  }

  isStopping({ id }: Member): boolean {
    return this.#stopping.has(id);
  }

  silentMs({ id, address }: Member): number {
    const rounds = this.round - (this.#firstAskedIn.get(id) ?? this.round);
    return Math.min(this.#liveness.silentMs(address) ?? 0, rounds * this.#roundMs);
  }

  isSilent(member: Member): boolean {
    const rounds = this.failureAt(member.address)?.kind === 'absent' ? 1 : LEASE_ROUNDS;
    return this.isGone(member) || Math.round(this.silentMs(member) / this.#roundMs) >= rounds;
  }

  failureAt(address: HostPort): Failure | undefined {
    const outcome = this.outcomeAt(address);
    return typeof outcome === 'object' ? outcome : undefined;
  }
}
