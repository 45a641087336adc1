/**
 * A group whose members have the real LockServer, LockPermit and Deposal. Raft is a model: one log that loses nothing, and
 * members that learn of an election late. The keys are numbers, each in a slot of its own.
 */
import { Deposal } from '../../../src/consensus/propose/deposal.js';
import { LockPermit } from '../../../src/consensus/propose/lock-permit.js';
import type { RaftNode } from '../../../src/consensus/raft/node.js';
import { ESCALATION_LOCK } from '../../../src/coordinator/partition/locks/lock-id.js';
import { LockServer } from '../../../src/coordinator/partition/locks/lock-server.js';
import type { FromConsensus } from '../../../src/rings/messages/consensus.js';
import { type Machine, PERIOD_MS, Pipe, TIMEOUT_MS, type World } from './world.js';

/** A value's length, or `refused` if the request has had no effect. */
export type Result = number | 'refused';

export interface Connection {
  requests: number;
  isBusy: boolean;
  close(): void;
  /** Delays its next requests. */
  stall(ms: number): void;
}

interface Proposal {
  readonly slot: number;
  readonly token: string;
  /** For a holder's write, the value's length that it has locked. */
  readonly expected: number | undefined;
  readonly answer: (result: Result) => void;
}

export class Group {
  readonly id: string;
  readonly world: World;
  readonly members: Member[];
  /** Its slots, and those that a move has closed. */
  readonly values = new Map<number, string>();
  readonly closed = new Set<number>();
  term = 1;
  leader: Member;
  lastIndex = 0;
  applied = 0;
  #committedAt = 0;

  constructor(id: string, world: World, machines: readonly Machine[]) {
    this.id = id;
    this.world = world;
    this.members = machines.map((machine) => new Member(this, machine));
    this.leader = this.members[0] as Member;
    for (const member of this.members) member.learn();
  }

  append({ slot, token, expected, answer }: Proposal): void {
    const { timeline, random } = this.world;
    this.lastIndex++;
    this.#committedAt = Math.max(this.#committedAt, timeline.now + random.between(0, 8));
    timeline.after(this.#committedAt - timeline.now, () => {
      const value = this.values.get(slot);
      this.applied++;
      if (value !== undefined && value.length !== (expected ?? value.length))
        this.world.intrusion ??= `at ${timeline.now} ms, a write has come between the steps on slot ${slot}`;
      if (value !== undefined) this.values.set(slot, value + token);
      answer(value === undefined ? 'refused' : value.length + token.length);
      this.leader.wake();
    });
  }

  /** `slowestMs`: the old leader may take this long to hear of it. */
  elect(next: Member, slowestMs: number): void {
    this.term++;
    this.leader = next;
    for (const member of this.members)
      member.machine.setTimer(member === next ? 0 : this.world.random.between(0, slowestMs), () => member.learn());
  }

  followRoutes(): void {
    for (const { server } of this.members) server.followRoutes();
  }
}

export class Member {
  readonly group: Group;
  readonly machine: Machine;
  readonly server: LockServer<Connection>;
  readonly connections = new Set<Connection>();
  readonly #raft: Pick<RaftNode, 'lastIndex' | 'status'> & { role: RaftNode['role']; term: number };
  readonly #status = { transferTarget: '' };
  readonly #permit: LockPermit;
  readonly #deposal: Deposal;
  readonly #toAcceptor: Pipe;
  readonly #toConsensus: Pipe;
  #pending: Proposal[] = [];
  readonly #writes = new Set<Promise<unknown>>();

  constructor(group: Group, machine: Machine) {
    const { canary } = group.world;
    const status = Object.assign(this.#status, { membership: { voters: [machine.name] } }) as never;
    this.group = group;
    this.machine = machine;
    this.#toAcceptor = new Pipe(machine, 3);
    this.#toConsensus = new Pipe(machine, 1);
    this.#raft = {
      ...{ role: 'follower', term: 0, status },
      get lastIndex() {
        return group.lastIndex;
      },
    };
    const post = (message: FromConsensus) => this.#toAcceptor.send(() => this.#take(message));
    this.#deposal = new Deposal(50, post);
    this.#permit = new LockPermit(machine.name, {
      ...{ raft: this.#raft, post, applied: () => group.applied, hasForwarded: () => false },
      onLost: () => {
        this.#deposal.hadLocks = canary !== 'writes-follow-a-deposed-leader';
      },
    });
    this.server = new LockServer({
      periodMs: () => PERIOD_MS,
      now: () => group.world.timeline.now,
      setTimer: machine.setTimer,
      mark: () => {},
      isHere: (lock) => this.serves(lock === ESCALATION_LOCK ? 0 : lock),
      settle: async () => canary === 'grant-before-earlier-writes' || (await this.settle()),
      confirm: () => this.#confirm().then(() => true),
      permit: (step) => this.#tell(() => this.#permit.take({ type: 'lock-permit', step })),
      activityOf: ({ isBusy, requests }) => (isBusy ? undefined : requests),
      close: (connection) => {
        if (canary !== 'expiry-leaves-the-connection') connection.close();
      },
    });
  }

  get leads(): boolean {
    return this.#raft.role === 'leader';
  }

  serves(slot: number): boolean {
    return this.group.values.has(slot) && !this.group.closed.has(slot);
  }

  #tell(run: () => void): void {
    this.#toConsensus.send(() => {
      run();
      this.#round();
    });
  }

  wake(): void {
    this.#tell(() => {});
  }

  learn(): void {
    if (this.#raft.term !== this.group.term) this.#status.transferTarget = '';
    this.#raft.term = this.group.term;
    this.#raft.role = this.group.leader === this ? 'leader' : 'follower';
    this.#round();
  }

  #round(): void {
    const { group } = this;
    this.#permit.review();
    const mayPass = this.#deposal.mayPass(this.#raft, group.world.timeline.now);
    // A leader that has been replaced cannot commit.
    if (!mayPass || (this.leads && this.#raft.term !== group.term)) return;
    for (const proposal of this.#pending.splice(0)) {
      if (this.leads) group.append(proposal);
      else this.#forward(proposal);
    }
  }

  #forward(proposal: Proposal): void {
    const { group } = this;
    const { leader } = group;
    const keep = () => this.#tell(() => this.#pending.push(proposal));
    const append = () => (group.leader === leader ? group.append(proposal) : keep());
    leader.machine.setTimer(group.world.random.between(1, group.world.random.pick([3, 40])), () => {
      // It had yet to learn of its own election.
      if (leader === this) keep();
      else if (group.world.canary === 'followers-ignore-the-permit') append();
      else leader.#permit.withoutLocks(append);
      leader.#round();
    });
  }

  #take(message: FromConsensus): void {
    if (message.type === 'lock-permit') this.server.takePermit(message.news);
    if (message.type !== 'deposed') return;
    for (const connection of this.connections) connection.close();
    this.#tell(() => {
      for (const { answer } of this.#pending.splice(0)) answer('refused');
      this.#deposal.open--;
    });
  }

  /** `isPlanned`: as for an operator. Otherwise as for a disk in trouble, which waits for no lock. */
  handOver(next: Member, isPlanned: boolean): void {
    const transfer = (): void => {
      if (this.group.leader !== this) return;
      this.#status.transferTarget = next.machine.name;
      this.#deposal.handedOverAt = this.group.world.timeline.now;
      this.group.elect(next, 20);
    };
    this.#tell(() => (isPlanned ? this.#permit.withoutLocks(transfer) : transfer()));
  }

  /** Like a read index, this makes the member learn of all elections first. */
  #confirm<T>(read?: () => T): Promise<T | undefined> {
    return new Promise((resolve) => {
      this.#tell(() => {
        this.learn();
        const value = read?.();
        this.#toAcceptor.send(() => resolve(value));
      });
    });
  }

  async settle(): Promise<boolean> {
    await Promise.all(this.#writes);
    return true;
  }

  /** Without a token, a read. */
  async run(slot: number, token: string | undefined, expected?: number): Promise<Result> {
    if (token === undefined) return (await this.#confirm(() => this.group.values.get(slot)?.length)) ?? 'refused';
    const write = new Promise<Result>((resolve) => {
      const answer = (result: Result) => this.#toAcceptor.send(() => resolve(result));
      this.#tell(() => this.#pending.push({ slot, token, expected, answer }));
    });
    this.#writes.add(write);
    return write.finally(() => this.#writes.delete(write));
  }

  /** A plain write. Calls `onWait` with the time for which a lock has delayed it. */
  async write(slot: number, token: string, onWait: (ms: number) => void): Promise<Result> {
    const { timeline, canary } = this.group.world;
    const wanted = { locks: [slot], isRead: false };
    const [since, isFree] = [timeline.now, canary === 'plain-writes-ignore-locks' || !this.server.blocks(wanted)];
    const end = isFree ? () => {} : await this.server.reserve(wanted, TIMEOUT_MS);
    onWait(timeline.now - since);
    const result = end !== undefined && this.serves(slot) ? this.run(slot, token) : 'refused';
    end?.();
    return result;
  }
}
