/** One group's part in a command over whole databases: its own answer, and the bins that this answer covers. */

import { InProcessClient } from '../../../acceptor/clients/in-process/client.js';
import type { InProcessParts } from '../../../acceptor/clients/in-process/connection.js';
import type { Reply } from '../../../acceptor/clients/in-process/reply-parser.js';
import type { Word } from '../../../acceptor/clients/in-process/request-writer.js';
import { BIN_OWNED, BIN_SEALED } from '../../../engine/layout/bins.js';
import type { Claim } from '../protocol/map.js';
import { binStates, type GroupState } from '../protocol/state.js';

/** The bin's keys were invisible throughout. */
export const NOT_COVERED = 0;
/** The bin was changing hands. */
const UNCERTAIN = -1;

export interface Part {
  readonly reply: Reply;
  /** By bin: its epoch if the group owned it throughout the command, or else NOT_COVERED or UNCERTAIN. */
  readonly coverage: readonly number[];
  /** The number of shards of the node that answered. */
  readonly shards: number;
}

/** The name of a command in lower case, and its arguments. */
export type Request = readonly [name: string, ...args: Word[]];

/** States never change, and most commands meet the same one. */
const COVERAGES = new WeakMap<GroupState, readonly number[]>();

function coverageAt(state: GroupState): readonly number[] {
  const coverage =
    COVERAGES.get(state) ??
    Array.from(binStates(state), (one, bin) => {
      if (one === BIN_OWNED) return (state.map.claims[bin] as Claim).epoch;
      return one === BIN_SEALED ? UNCERTAIN : NOT_COVERED;
    });
  COVERAGES.set(state, coverage);
  return coverage;
}

export function coverageOf(before: GroupState, after: GroupState): readonly number[] {
  const [first, last] = [coverageAt(before), coverageAt(after)];
  return first === last ? first : first.map((epoch, bin) => (epoch === last[bin] ? epoch : UNCERTAIN));
}

/** Runs commands on this node alone, as a link would. */
export class OwnClients {
  readonly #parts: InProcessParts;
  /** By command, so that a long KEYS delays no SCAN. */
  readonly #clients = new Map<string, InProcessClient>();

  constructor(parts: InProcessParts) {
    this.#parts = parts;
  }

  /** The database must exist. Bulk strings are returned as bytes. */
  async call(database: number, request: Request): Promise<Reply> {
    let client = this.#clients.get(request[0]);
    if (client === undefined || client.isClosed) {
      client = new InProcessClient(this.#parts, { isOwn: true, name: 'groups' });
      client.identity.isLink = true;
      client.identity.isInternal = true;
      this.#clients.set(request[0], client);
    }
    const [, reply] = await Promise.all([client.call(['select', database]), client.call(request, true)]);
    return reply;
  }
}
