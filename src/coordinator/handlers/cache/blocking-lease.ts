/** CACHE.BLEASE. It sends CACHE.GET and CACHE.LEASE through clients of the server's own, which work in every mode. */
import { performance } from 'node:perf_hooks';
import { setTimeout as after } from 'node:timers/promises';
import { type BlockEnd, UNBLOCKED } from '../../../acceptor/clients/blocked.js';
import { type Answer, type CommandContext, NO_REPLY } from '../../../acceptor/clients/handler.js';
import { InProcessClient } from '../../../acceptor/clients/in-process/client.js';
import type { InProcessParts } from '../../../acceptor/clients/in-process/connection.js';
import type { Word } from '../../../acceptor/clients/in-process/request-writer.js';
import type { ClientParts } from '../../../acceptor/clients/parts.js';
import { type Entry, type EntryState, type LeaseRequest, LoadWaiter, readOrLease } from '../../../base/leases.js';
import { textOfBytes } from '../../../config/index.js';
import { TAGS_MAX } from '../../../engine/layout/tags.js';
import { Failure, Status } from '../../../rings/messages/value.js';
import { integerOf, timeoutOf } from '../../request/arguments.js';
import { ownCall } from './own-call.js';

type Parts = InProcessParts & ClientParts;
type Context = CommandContext<Parts>;

const STRICT = 'STRICT';
const INVALID_PERIOD = new Failure('ERR the period must be a positive number of milliseconds');

/** The state that all CACHE.BLEASE requests of one server share. */
class Leases {
  readonly waiter = new LoadWaiter(after);
  readonly #server: Parts;
  /** By database and command, so that no read waits for the log behind a write. */
  readonly #clients = new Map<string, InProcessClient>();

  constructor(server: Parts) {
    this.#server = server;
  }

  async call(database: number, words: readonly Word[]): Promise<Entry<Buffer>> {
    const id = `${database} ${words[0]}`;
    let client = this.#clients.get(id);
    if (client === undefined || client.isClosed) {
      client = new InProcessClient(this.#server, { database, name: 'leases', isOwn: true });
      this.#clients.set(id, client);
    }
    return (await ownCall(client, words)) as [EntryState, Buffer | null, Buffer | null];
  }
}

const LEASES = new WeakMap<Parts, Leases>();

function leasesOf(server: Parts): Leases {
  return LEASES.getOrInsertComputed(server, () => new Leases(server));
}

async function waitForLoad(context: Context, request: LeaseRequest<Buffer>, ms: number): Promise<Entry<Buffer>> {
  const { server, client } = context;
  const since = performance.now();
  let end: BlockEnd | undefined;
  const ended = server.blocked.wait(client, 'lease', ms).then((how) => {
    end = how;
  });
  try {
    const entry = await leasesOf(server).waiter.wait(request, ended);
    if (end === 'error' && entry[0] === 'loading') throw UNBLOCKED;
    return entry;
  } finally {
    if (end === undefined) server.blocked.end(client, 'done');
    context.waited = performance.now() - since;
  }
}

export async function blockingLease(context: Context): Promise<Answer> {
  const { server, client, connection, args } = context;
  const [key, second] = args as [Uint8Array, Uint8Array];
  const isStrict = args.length > 3 && second.length === STRICT.length && textOfBytes(second).toUpperCase() === STRICT;
  const tagsAt = isStrict ? 4 : 3;
  const [leaseMs, timeout] = args.slice(tagsAt - 2, tagsAt) as [Uint8Array, Uint8Array];
  if (integerOf(textOfBytes(leaseMs)) <= 0) return INVALID_PERIOD;
  const timeoutMs = timeoutOf(textOfBytes(timeout));
  // One tag too many is enough for the engine's error.
  const tags = args.slice(tagsAt, tagsAt + TAGS_MAX + 1);
  const leases = leasesOf(server);
  const database = server.acceptor.records.database(connection);
  const request: LeaseRequest<Buffer> = {
    id: `${database} ${textOfBytes(key)}`,
    read: () => leases.call(database, ['CACHE.GET', key, ...(isStrict ? [STRICT, ...tags] : [])]),
    lease: () => leases.call(database, ['CACHE.LEASE', key, ...(isStrict ? [STRICT] : []), leaseMs, ...tags]),
  };
  let entry = await readOrLease(request);
  if (entry[0] === 'loading' && client.mayBlock && !connection.closed)
    entry = await waitForLoad(context, request, timeoutMs);
  const [state, value, token] = entry;
  if (!connection.closed) return [new Status(state), value, token, ...(isStrict ? [entry.at(3) ?? 0] : [])];
  if (token !== null) await leases.call(database, ['CACHE.RELEASE', key, token]);
  return NO_REPLY;
}
