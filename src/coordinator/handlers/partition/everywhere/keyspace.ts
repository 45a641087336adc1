/**
 * Commands on whole databases in a partitioned cluster. Clients that know the cluster ask each node themselves, so they
 * get its answer for the groups that it leads. All others get that of the whole cluster (partition/everywhere).
 */

import { type Answer, type CommandContext, Pieces } from '../../../../acceptor/clients/handler.js';
import type { Steps } from '../../../../acceptor/scheduling/slices.js';
import { BINS } from '../../../../engine/layout/bins.js';
import { Failure, OK } from '../../../../rings/messages/value.js';
import { decodeCursor, FIRST_CURSOR } from '../../../partition/everywhere/cursor.js';
import {
  countKeys,
  flushKeys,
  isIn,
  listKeys,
  randomKey,
  requireOwners,
  type Scope,
  type Share,
} from '../../../partition/everywhere/keyspace.js';
import { scanPage } from '../../../partition/everywhere/scan.js';
import { binsOfDatabase, type Claim } from '../../../partition/protocol/map.js';
import { isInvalidation } from '../../../partition/routing/route-table.js';
import { limitOptions } from '../../../request/arguments.js';
import { arrayOf, LongArray } from '../../../request/long-reply.js';
import { countOfScan } from '../../../request/whole-scan.js';
import { splitting } from '../../../transactions/multi/splitting.js';
import type { UnitParts } from '../../../transactions/split/unit.js';
import { speaksToAll, waiting } from './helpers.js';

type Context = CommandContext<UnitParts>;
type Run = (context: Context, scope: Scope) => Promise<Answer>;

const CURSOR_END = 2n ** 64n;
/** A group must send its page within the time for a reply. */
const GROUP_PAGE_MAX = 100_000;
const ALL_BINS = Array.from({ length: BINS }, (_, bin) => bin);

function* keysOf(context: Context, database: number, shares: readonly Share[]): Steps<Answer> {
  const keys = new LongArray(context);
  for (const { part, bins } of shares) {
    for (const key of part.reply as Buffer[]) {
      if (isIn(bins, database, key)) keys.add(key);
      yield;
    }
  }
  return keys.end();
}

async function keys(context: Context, scope: Scope): Promise<Answer> {
  const { everywhere, slices } = context.server;
  return slices.run(keysOf(context, scope.database, await listKeys(everywhere, scope, context.args[0] as Uint8Array)));
}

function cursorOf({ words: [word = ''] }: Context): bigint | undefined {
  return /^\d{1,20}$/.test(word) && BigInt(word) < CURSOR_END ? BigInt(word) : undefined;
}

/** A first SCAN goes on to further groups for as long as each has come whole, and COUNT is not exceeded. */
async function scan(context: Context, scope: Scope): Promise<Answer> {
  const { everywhere, slices } = context.server;
  const first = cursorOf(context);
  if (first === undefined) return new Failure('ERR invalid cursor');
  const count = countOfScan(context.words);
  const options = [...context.args.slice(1), ...(count > GROUP_PAGE_MAX ? ['count', GROUP_PAGE_MAX] : [])];
  const found: Buffer[] = [];
  let cursor = first;
  let pages = first === 0n ? everywhere.ownersOf(scope.bins).length : 1;
  do {
    const [next, keys] = await scanPage(everywhere, scope, cursor, options);
    await slices.run(collect(keys, found));
    cursor = next;
  } while (--pages > 0 && found.length <= count && decodeCursor(cursor)?.inner === 0n);
  const { pieces } = await slices.run(arrayOf(context, found, (key) => key));
  return new Pieces([Buffer.from(`*2\r\n$${String(cursor).length}\r\n${cursor}\r\n`), ...pieces]);
}

function* collect(keys: Iterable<Buffer>, into: Buffer[]): Steps<void> {
  for (const key of keys) {
    into.push(key);
    yield;
  }
}

async function flush({ server, connection, command, args }: Context, scope: Scope): Promise<Answer> {
  // Each group's part waits for slot locks, so their holders must not wait for this request.
  connection.command.setDiverted(true);
  await flushKeys(server.everywhere, scope, [command.name, ...args]);
  return OK;
}

const COMMANDS: Readonly<Record<string, Run>> = {
  dbsize: ({ server }, scope) => countKeys(server.everywhere, scope),
  randomkey: ({ server }, scope) => randomKey(server.everywhere, scope, Math.random()),
  keys,
  scan,
  flushdb: flush,
  flushall: flush,
};

/** The commands that GROUP PART runs. */
export function concernsAllKeys(name: string): boolean {
  return Object.hasOwn(COMMANDS, name) || isInvalidation({ name });
}

/** Undefined unless the command concerns other groups than this node's own. */
export function scopeOf(context: Context): Scope | undefined {
  const { server, client, connection, command } = context;
  const { groups } = server;
  if (!groups.isPartitioned || !concernsAllKeys(command.name) || client.isLink) return undefined;
  const database = server.acceptor.records.database(connection);
  const bins = command.name === 'flushall' ? ALL_BINS : binsOfDatabase(database);
  // No cluster client knows that it would have to send an invalidation to every node.
  if (speaksToAll(context) || command.group === 'cache') return { database, bins };
  const ownerOf = (bin: number): string => (server.everywhere.map.claims[bin] as Claim).owner;
  const { ledByGuests } = groups;
  if (bins.some((bin) => ledByGuests.includes(ownerOf(bin)))) {
    const led = server.cluster.isFollower ? ledByGuests : [...ledByGuests, groups.state?.id];
    return { database, bins: bins.filter((bin) => led.includes(ownerOf(bin))) };
  }
  // A pool may go on with a scan on another connection, which has once asked for the slots.
  return command.name === 'scan' && (cursorOf(context) ?? 0n) >= FIRST_CURSOR ? { database, bins } : undefined;
}

/** Their results belong to one moment. A SCAN's pages and a random key promise none. */
const ISOLATED: readonly string[] = ['dbsize', 'keys', 'flushdb', 'flushall'];

/** For all commands but invalidations (invalidate.ts). */
export function runOnGroups(context: Context, scope: Scope): Promise<Answer> {
  const { server, client, command, args } = context;
  limitOptions(args);
  const run = (): Promise<Answer> => (COMMANDS[command.name] as Run)(context, scope);
  // An internal client may be that of a unit, which has the locks.
  const splits = server.routing.crossSlot.splits(client) && speaksToAll(context) && !client.isInternal;
  return waiting(context, splits && ISOLATED.includes(command.name) ? isolate(context, scope, run) : run());
}

async function isolate(context: Context, scope: Scope, read: () => Promise<Answer>): Promise<Answer> {
  context.connection.command.setDiverted(true);
  // While a group is silent, the others' slots must not be locked.
  await requireOwners(context.server.everywhere, scope);
  return splitting().onAllKeys(context, read);
}
