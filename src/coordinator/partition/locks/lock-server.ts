/**
 * The leader's side of slot locks (docs/internals/partitioning.md#isolation). Locks belong to a connection, on which their
 * holder also sends its steps. So closing that connection is the fence: whenever a lock ends without its holder's consent,
 * no further step can run.
 *
 * Next: lock-table.ts. node-locks.ts provides the ports.
 */
import { andThen, outcomeOf } from '../../../acceptor/scheduling/work.js';
import { assert } from '../../../base/assert.js';
import type { PermitNews, PermitStep } from '../../../rings/messages/consensus.js';
import type { LockId } from './lock-id.js';
import { IDLE_PERIODS, type LockCall, type LockReply, type SetTimer } from './lock-protocol.js';
import { type Holder, type LockRequest, LockTable, type Mark, type Waiter } from './lock-table.js';

export interface LockServerPorts<Connection> {
  readonly periodMs: () => number;
  readonly now: () => number;
  readonly setTimer: SetTimer;
  readonly mark: Mark;
  /** Whether this node's group serves the lock's slot, and no move has closed it. */
  readonly isHere: (lock: LockId) => boolean;
  /** Whether the requests that this node has begun so far have taken effect, or do so in time. */
  readonly settle: () => boolean | Promise<boolean>;
  /** Resolves to whether this node has learned of all elections up to now. */
  readonly confirm: () => Promise<boolean>;
  /** See consensus/propose/lock-permit.ts. */
  readonly permit: (step: PermitStep['step']) => void;
  /** A number that changes with each request of the connection. Undefined while this node works for it. */
  readonly activityOf: (connection: Connection) => number | undefined;
  readonly close: (connection: Connection) => void;
}

interface Session extends Holder {
  readonly node: string;
  /** Its request that has not been granted yet. */
  pending: (LockRequest & { readonly end: (reply: LockReply) => void }) | undefined;
  /** Its unanswered calls. */
  calls: number;
  activity: number | undefined;
  idlePeriods: number;
}

export class LockServer<Connection> {
  readonly #ports: LockServerPorts<Connection>;
  readonly #table: LockTable;
  readonly #sessions = new Map<Connection, Session>();
  #permit: 'none' | 'asked' | 'granted' = 'none';
  /** Removes the waiter that returns the permit. */
  #endRecall: (() => void) | undefined;
  #isExpiring = false;

  constructor(ports: LockServerPorts<Connection>) {
    this.#ports = ports;
    this.#table = new LockTable(ports.mark);
  }

  get hasLocks(): boolean {
    return this.#table.hasLocks;
  }

  /** A holder's requests never wait, because they use only the slots that it has locked. */
  isHolder(connection: Connection): boolean {
    return (this.#sessions.get(connection)?.locks.length ?? 0) !== 0;
  }

  blocks(request: Pick<Waiter, 'locks' | 'isRead'>): boolean {
    return this.#table.blocks(request);
  }

  /** Resolves when the slots are free, or to undefined after `ms`. They stay free until the result is called. */
  reserve(request: Pick<Waiter, 'locks' | 'isRead'>, ms: number): Promise<(() => void) | undefined> {
    return new Promise((resolve) => {
      const cancel = this.#ports.setTimer(ms, () => {
        remove();
        resolve(undefined);
      });
      const wake = (): void => {
        cancel();
        resolve(() => remove());
      };
      const remove = this.#table.wait({ ...request, wake });
    });
  }

  /** Mostly the reply is there at once. */
  lock(connection: Connection, call: LockCall): LockReply | Promise<LockReply> {
    const session = this.#sessionOf(connection, call);
    session.idlePeriods = 0;
    const reply = this.#answer(session, call);
    if (!(reply instanceof Promise)) return reply;
    session.calls++;
    return reply.finally(() => session.calls--);
  }

  #answer(session: Session, call: LockCall): LockReply | Promise<LockReply> {
    const { isHere, settle, confirm } = this.#ports;
    const ifHeld = (holds: boolean, otherwise: LockReply): LockReply =>
      holds && session.locks.length !== 0 ? 'granted' : otherwise;
    if (call.locks.length === 0) return confirm().then((isConfirmed) => ifHeld(isConfirmed, 'elsewhere'));
    if (!call.locks.every(isHere)) return 'elsewhere';
    return andThen(this.#request(session, call), (reply) =>
      reply === 'granted' ? andThen(settle(), (isSettled) => ifHeld(isSettled, 'busy')) : reply,
    );
  }

  #sessionOf(connection: Connection, { isShared, node }: LockCall): Session {
    const session = this.#sessions.get(connection) ?? {
      isShared,
      node,
      locks: [],
      pending: undefined,
      calls: 0,
      activity: undefined,
      idlePeriods: 0,
    };
    this.#sessions.set(connection, session);
    if (!this.#isExpiring) this.#scheduleExpiry();
    return session;
  }

  #request(session: Session, { locks, hasWritten, ageMs, waitMs }: LockCall): LockReply | Promise<LockReply> {
    assert(session.pending === undefined, 'a connection waits for one request at a time');
    return outcomeOf((resolve) => {
      let cancel: (() => void) | undefined;
      const end = (reply: LockReply): void => {
        cancel?.();
        session.pending = undefined;
        resolve(reply);
      };
      const grant = (): void => end('granted');
      const since = hasWritten ? Number.NEGATIVE_INFINITY : this.#ports.now() - ageMs;
      const isUrgent = hasWritten || session.locks.length !== 0;
      session.pending = { holder: session, locks, since, isUrgent, grant, end };
      this.#table.request(session.pending);
      if (session.pending === undefined) return;
      this.#askForPermit();
      if (waitMs === 0) this.#refuse([session], 'busy');
      else cancel = this.#ports.setTimer(waitMs, () => this.#refuse([session], 'busy'));
    });
  }

  #refuse(sessions: readonly Session[], reply: LockReply): void {
    const requests = sessions.flatMap(({ pending }) => pending ?? []);
    for (const { end } of requests) end(reply);
    if (requests.length !== 0) this.#table.cancel(requests);
  }

  /** Call for UNLOCK, and when a connection has closed. */
  unlock(connection: Connection): void {
    const session = this.#sessions.get(connection);
    if (session === undefined) return;
    this.#sessions.delete(connection);
    this.#refuse([session], 'busy');
    this.#table.release(session);
  }

  #revoke(isRevoked: (session: Session) => boolean): void {
    const revoked = [...this.#sessions].filter(([, session]) => session.locks.length !== 0 && isRevoked(session));
    for (const [connection] of revoked) {
      this.#ports.close(connection);
      this.unlock(connection);
    }
  }

  /** Refuses the requests of connections that have no lock yet, and resolves when the others have finished or after `ms`. */
  async drain(ms: number): Promise<void> {
    const reserved = this.reserve({ locks: undefined, isRead: false }, ms);
    this.#refuse(
      [...this.#sessions.values()].filter(({ locks }) => locks.length === 0),
      'elsewhere',
    );
    (await reserved)?.();
  }

  /** Call when the routes have changed. */
  followRoutes(): void {
    const isGone = (locks: readonly LockId[]): boolean => !locks.every(this.#ports.isHere);
    const sessions = [...this.#sessions.values()];
    this.#refuse(
      sessions.filter(({ pending }) => isGone(pending?.locks ?? [])),
      'elsewhere',
    );
    this.#revoke(({ locks }) => isGone(locks));
  }

  /** Periods are counted and not measured, so a stall of this node costs no holder its locks. */
  readonly #expire = (): void => {
    const sessions = [...this.#sessions.values()];
    for (const [connection, session] of this.#sessions) {
      const activity = session.calls === 0 ? this.#ports.activityOf(connection) : undefined;
      session.idlePeriods = activity !== undefined && activity === session.activity ? session.idlePeriods + 1 : 0;
      session.activity = activity;
    }
    const isSilent = ({ idlePeriods, locks }: Session): boolean => idlePeriods >= IDLE_PERIODS && locks.length !== 0;
    // The other requests of a frozen node would each get the lock in turn, and keep it for as long.
    const nodes = new Set(sessions.filter(isSilent).map(({ node }) => node));
    this.#refuse(
      sessions.filter(({ node }) => nodes.has(node)),
      'busy',
    );
    this.#revoke(isSilent);
    this.#scheduleExpiry();
  };

  #scheduleExpiry(): void {
    this.#isExpiring = this.#sessions.size !== 0;
    if (this.#isExpiring) this.#ports.setTimer(this.#ports.periodMs(), this.#expire);
  }

  #askForPermit(): void {
    if (this.#permit !== 'none') return;
    this.#permit = 'asked';
    this.#ports.permit('ask');
  }

  takePermit(news: PermitNews['news']): void {
    if (news === 'recalled') {
      // The table is amid a change when it wakes a waiter.
      const wake = (): void => queueMicrotask(() => this.#endRecall === end && this.#returnPermit());
      const end = this.#table.wait({ locks: undefined, isRead: false, wake });
      this.#endRecall = end;
      return;
    }
    this.#setPermit(news === 'granted' ? 'granted' : 'none');
    if (news === 'granted') return;
    this.#refuse([...this.#sessions.values()], 'elsewhere');
    this.#revoke(() => true);
  }

  #returnPermit(): void {
    assert(!this.hasLocks, 'no lock outlasts its permit');
    this.#setPermit('none');
    this.#ports.permit('return');
    if (this.#table.hasRequests) this.#askForPermit();
  }

  #setPermit(permit: 'none' | 'granted'): void {
    this.#permit = permit;
    this.#table.setOpen(permit === 'granted');
    this.#endRecall?.();
    this.#endRecall = undefined;
  }
}
