/**
 * Commands on whole databases in a partitioned cluster. Clients that know the cluster ask each node themselves, so they
 * get its own answer. All others get that of the whole cluster (../../groups/everywhere).
 */
import { Failure, OK } from '../../../message/value.js';
import type { ClusterParts } from '../../cluster/parts.js';
import type { Environment } from '../../environment.js';
import { FIRST_CURSOR } from '../../groups/everywhere/cursor.js';
import { countKeys, flushKeys, isIn, listKeys, randomKey, type Share } from '../../groups/everywhere/keyspace.js';
import { scanPage } from '../../groups/everywhere/scan.js';
import type { Answer, CommandContext, Handler } from '../../handler.js';
import type { RequestParts } from '../../internal/parts.js';
import type { SchedulingParts } from '../../scheduling/parts.js';
import type { Steps } from '../../scheduling/slices.js';
import { limitOptions } from '../arguments.js';
import { LongArray } from '../long-reply.js';
import { speaksToAll, waiting } from './helpers.js';

type Parts = Environment & ClusterParts & RequestParts & SchedulingParts;
type Context = CommandContext<Parts>;
type Run = (context: Context, database: number) => Promise<Answer>;

const CURSOR_END = 2n ** 64n;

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

async function keys(context: Context, database: number): Promise<Answer> {
  const { everywhere, slices } = context.server;
  return slices.run(keysOf(context, database, await listKeys(everywhere, database, context.args[0] as Uint8Array)));
}

function cursorOf({ words: [word = ''] }: Context): bigint | undefined {
  return /^\d{1,20}$/.test(word) && BigInt(word) < CURSOR_END ? BigInt(word) : undefined;
}

async function scan(context: Context, database: number): Promise<Answer> {
  const cursor = cursorOf(context);
  if (cursor === undefined) return new Failure('ERR invalid cursor');
  const [next, found] = await scanPage(context.server.everywhere, database, cursor, context.args.slice(1));
  return [String(next), found];
}

async function flush({ server, command, args }: Context, database: number): Promise<Answer> {
  await flushKeys(server.everywhere, database, [command.name, ...args]);
  return OK;
}

const COMMANDS: Readonly<Record<string, Run>> = {
  dbsize: ({ server }, database) => countKeys(server.everywhere, database),
  randomkey: ({ server }, database) => randomKey(server.everywhere, database, Math.random()),
  keys,
  scan,
  flushdb: flush,
  flushall: flush,
};

/** The commands that GROUP PART runs. */
export function concernsAllKeys(name: string): boolean {
  return Object.hasOwn(COMMANDS, name);
}

export function isForAllGroups(context: Context): boolean {
  const { server, client, command } = context;
  if (!server.groups.isPartitioned || !concernsAllKeys(command.name)) return false;
  // A pool may go on with a scan on another connection, which has once asked for the slots.
  const isResumed = command.name === 'scan' && !client.isLink && (cursorOf(context) ?? 0n) >= FIRST_CURSOR;
  return isResumed || speaksToAll(context);
}

export const runOnAllGroups: Handler<Parts> = (context) => {
  const { server, command, connection, args } = context;
  limitOptions(args);
  const run = COMMANDS[command.name] as Run;
  return waiting(context, run(context, server.acceptor.records.database(connection)));
};
