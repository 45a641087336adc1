/** Asks the groups of a partitioned cluster for their parts of a command. keyspace.ts and scan.ts put them together. */
import { setTimeout as after } from 'node:timers/promises';
import type { InProcessParts } from '../../../acceptor/clients/in-process/connection.js';
import { type Reply, ReplyError } from '../../../acceptor/clients/in-process/reply-parser.js';
import type { Environment } from '../../../acceptor/environment.js';
import type { RequestParts } from '../../../acceptor/internal/parts.js';
import { longCursor } from '../../../rings/messages/scan-cursor.js';
import { Failure } from '../../../rings/messages/value.js';
import type { Groups } from '../groups.js';
import { Unreachable } from '../links/links.js';
import type { Claim, ClusterMap, GroupId } from '../protocol/map.js';
import { coverageOf, NOT_COVERED, OwnClients, type Part, type Request } from './part.js';
import { Passes } from './passes.js';

const RETRY_MS = 10;
/** Added to `cluster-write-timeout`, so that the other group's own error arrives first. */
const GRACE_MS = 1000;
const KEYS_MS = 120_000;
const NOT_PARTITIONED = new Failure('ERR this cluster is not partitioned');
export const HAS_MOVED = new Failure('TRYAGAIN slots are changing hands');
/** Errors that are about a group, not about the request. */
const GROUP_ERRORS = ['CLUSTERDOWN', 'UNKNOWNOUTCOME', 'LOADING', 'MISCONF', 'BUSY', 'OOM', 'NOPERM'];

type Parts = Environment & InProcessParts & Pick<RequestParts, 'ports'> & { readonly groups: Groups };

/** The error for a client when a request to a group has failed. */
export function failureOfGroup(group: GroupId, error: unknown, isWrite: boolean): Failure {
  if (error instanceof Failure) return error;
  const { message } = error as Error;
  if (error instanceof ReplyError)
    return new Failure(GROUP_ERRORS.includes(error.code) ? `${message} (group ${group})` : message);
  const code = isWrite && !(error instanceof Unreachable) ? 'UNKNOWNOUTCOME' : 'CLUSTERDOWN';
  return new Failure(`${code} group ${group} does not answer: ${message}`);
}

export class Everywhere {
  readonly own: OwnClients;
  readonly passes = new Passes();
  readonly #parts: Parts;

  constructor(parts: Parts) {
    this.#parts = parts;
    this.own = new OwnClients(parts);
  }

  get map(): ClusterMap {
    const { map } = this.#parts.groups;
    if (map === undefined) throw NOT_PARTITIONED;
    return map;
  }

  /** How long to wait for another group's reply. */
  get timeoutMs(): number {
    return this.#parts.config.current.clusterWriteTimeout + GRACE_MS;
  }

  /** This group's part. */
  async answer(database: number, request: Request): Promise<Part> {
    const { groups, ports, config } = this.#parts;
    const before = groups.state;
    if (before === undefined) throw NOT_PARTITIONED;
    if (database >= config.current.databases) throw new Failure('ERR DB index is out of range');
    const shards = ports.length;
    try {
      const reply = await this.own.call(database, request);
      const coverage = coverageOf(before, groups.state ?? before);
      if (request[0] !== 'scan') return { reply, coverage, shards };
      const [cursor, keys] = reply as [Buffer, Reply];
      return { reply: [Buffer.from(String(longCursor(Number(String(cursor))))), keys], coverage, shards };
    } catch (error) {
      // The engine refuses a flush or an invalidation while a bin is sealed.
      if ((error as ReplyError).code !== 'TRYAGAIN') throw error;
      return { reply: null, coverage: before.map.claims.map(() => NOT_COVERED), shards };
    }
  }

  /** Throws a Failure. */
  async ask(group: GroupId, database: number, request: Request): Promise<Part> {
    // An invalidation may be repeated, like a read.
    const isWrite = request[0].startsWith('flush');
    const remote = () => this.#askRemote(group, database, request, isWrite || request[0].startsWith('cache.'));
    try {
      const { state, isDeparting } = this.#parts.groups;
      if (group === state?.id && !isDeparting) return await this.answer(database, request);
      // After a broken link, the second attempt goes to another node.
      return await remote().catch((error) =>
        isWrite || error instanceof ReplyError ? Promise.reject(error) : remote(),
      );
    } catch (error) {
      throw failureOfGroup(group, error, isWrite);
    }
  }

  async #askRemote(group: GroupId, database: number, request: Request, writes: boolean): Promise<Part> {
    const [purpose] = request;
    const options = { purpose, writes, wantsBytes: true, timeoutMs: purpose === 'keys' ? KEYS_MS : this.timeoutMs };
    const answer = await this.#parts.groups.links.callGroup(group, ['GROUP', 'PART', database, ...request], options);
    const [coverage, shards, reply] = answer as [Buffer, number, Reply];
    return { reply, coverage: JSON.parse(String(coverage)), shards };
  }

  ownersOf(bins: Iterable<number>): GroupId[] {
    const { claims } = this.map;
    const owners = new Set<GroupId>();
    for (const bin of bins) owners.add((claims[bin] as Claim).owner);
    return [...owners];
  }

  /** Asks the owners of some bins, all at once. */
  askOwners(bins: Iterable<number>, database: number, request: Request): Promise<Part[]> {
    return Promise.all(this.ownersOf(bins).map((group) => this.ask(group, database, request)));
  }

  /** Repeats an attempt while it returns undefined, which it does because bins are changing hands. */
  async persist<T>(attempt: () => Promise<T | undefined>): Promise<T> {
    const { elapsed, config } = this.#parts;
    let result = await attempt();
    const deadline = elapsed() + config.current.clusterWriteTimeout;
    while (result === undefined) {
      if (elapsed() > deadline) throw HAS_MOVED;
      await after(RETRY_MS);
      result = await attempt();
    }
    return result;
  }
}
