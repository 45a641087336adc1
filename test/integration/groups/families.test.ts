/**
 * Every family of commands in a cluster of two groups, on the engine with assertions. After each move, snapshot and
 * restart, both nodes must answer as a standalone server does.
 */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { blocks } from '../../../src/config/commands/blocking.js';
import { COMMANDS } from '../../../src/config/commands/table.js';
import type { GroupsDocument } from '../../../src/coordinator/partition/document.js';
import { ALL_BINS } from '../../support/bin-nodes.js';
import { freePort } from '../../support/free-port.js';
import { tagIn } from '../../support/groups.js';
import { plain, request } from '../../support/raw-client.js';
import { UnitServer } from '../../support/unit-server.js';
import { waitFor } from '../../support/wait.js';

type Options = Parameters<typeof UnitServer.start>[0];

const linesOf = (text: string): string[] => text.trim().split(/\s*[|\n]\s*/);

/** `@` stands for a hash tag. A run leaves keys behind, which the next one finds again. */
const FAMILIES = linesOf(`
  INCR @n | APPEND @s x | MSET @a 1 @b 2 | MGET @a @b | MSETNX @a 1 @c 1 | LCS @a @b | GETEX @a EX 9999 | PERSIST @a
  SETBIT @bits 9 1 | BITOP OR @or @bits @s | BITFIELD @bits INCRBY u8 16 1 | PFADD @p a b | PFMERGE @q @p | PFCOUNT @p @q
  HINCRBY @h f 1 | HEXPIRE @h 9999 FIELDS 1 f | HGET @h f | SADD @set 1 2 | SUNIONSTORE @u @set | SMOVE @set @u 1
  BF.ADD @bf a | BF.MADD @bf a b | BF.MEXISTS @bf a c | BF.INFO @bf | COPY @bf @bf2 REPLACE | TYPE @bf2
  JSON.MSET @j $ [1] @k $ {} | JSON.ARRAPPEND @j $ 2 | JSON.MGET @j @k @a $ | JSON.GET @j $[-1] | TYPE @j
  GEOADD @g 13 52 x | GEOSEARCHSTORE @near @g FROMLONLAT 13 52 BYRADIUS 1 km | ZUNIONSTORE @zu 2 @g @set
  RPUSH @l 1 2 3 4 5 6 7 | SORT @l BY @w* GET @v* | SORT @l STORE @sorted | LMOVE @l @m LEFT RIGHT
  BLPOP @none @l 1 | BRPOP @l 1 | BLMOVE @l @m LEFT LEFT 1 | BRPOPLPUSH @l @m 1 | BLMPOP 1 2 @none @l LEFT
  BLMOVEM @l @m LEFT LEFT 1 | BLPOP @none 0.001 | BLMOVE @none @m LEFT LEFT 0.001 | BLPOP @none never
  ZADD @z 1 a 2 b 3 c 4 d | BZPOPMIN @none @z 1 | BZPOPMAX @z 1 | BZMPOP 1 1 @z MIN | BZPOPMIN @none 0.001
  XADD @x 1-* f v | XGROUP CREATE @x g 0 | XREAD BLOCK 1 STREAMS @x 0 | XREAD BLOCK 1 STREAMS @x $
  XREADGROUP GROUP g c BLOCK 1 STREAMS @x > | XREADGROUP GROUP g c BLOCK 1 STREAMS @x > | XPENDING @x g
  COPY @h @h2 REPLACE | RENAME @h2 @h3 | TYPE @h3 | OBJECT REFCOUNT @none | EXISTS @a @h3 | DEL @a @h3 | DBSIZE
  WATCH @n @s | MULTI | INCR @n | BLPOP @none 0 | EXEC | EVAL return(redis.call('incr',KEYS[1])) 1 @n
  EVAL return(redis.call('blpop',KEYS[1],0)) 1 @none`);

/** What only works while one group has all keys. */
const MIXING = linesOf(`
  RPUSH todo 2 1 | BLMOVE todo doing LEFT LEFT 1 | RPOPLPUSH doing todo | MSET w1 2 w2 1 | SORT todo BY w* GET w*
  COPY w1 copy DB 2 REPLACE | MOVE w1 2 | WATCH w1 w2 | MULTI | INCR w1 | INCR w2 | EXEC | BLPOP one another 0.001
  EVAL return(redis.call('get','w2')) 0 | SELECT 2 | GET copy | GETDEL w1`);

const ODD_BINS = ALL_BINS.filter((bin) => bin % 2 === 1);
const options: Options[] = [];
const nodes: UnitServer[] = [];
let single: UnitServer;

async function nodeOptions(nodeId: string, shards: number): Promise<Options> {
  const peers = `${nodeId}=127.0.0.1:${await freePort()}`;
  return { nodeId, peers, shards, port: await freePort(), clusterEnabled: true, clusterBalance: false };
}

async function start(how: Options): Promise<UnitServer> {
  const node = await UnitServer.start({ appendfsync: 'no', logSegmentSize: '1mb', ...how });
  await waitFor(() => !node.server.parts.gate.isLoading);
  return node;
}

const statusAt = (node: number): GroupsDocument => nodes[node]?.server.parts.groups.document() as GroupsDocument;

async function move(from: number, to: number, bins: readonly number[]): Promise<void> {
  const target = statusAt(to).group;
  const move = () => nodes[from]?.call('GROUP', 'MOVE', target, ...bins);
  await expect.poll(move).toEqual(expect.any(Number));
  const isOver = (node: number): boolean =>
    statusAt(node).groups.some(({ id, bins: own }) => id === target && own.includes(bins[0] as number)) &&
    nodes[node]?.server.parts.groups.state?.outgoing === undefined;
  await waitFor(() => isOver(from) && isOver(to));
}

async function replies(server: UnitServer, lines: readonly string[]): Promise<unknown[]> {
  const client = await server.open();
  client.send(Buffer.concat(lines.map((line) => request(...line.split(' ')))));
  const all = await client.replies(lines.length);
  client.close();
  return all.map((reply, i) => [lines[i], plain(reply)]);
}

async function expectAsSingle(lines: readonly string[], at = nodes): Promise<void> {
  for (const node of at) expect(await replies(node, lines)).toEqual(await replies(single, lines));
}

/** For a bin of each group in database 0, and for the last database. */
async function expectFamilies(): Promise<void> {
  const within = (tag: string): string[] => FAMILIES.map((line) => line.replaceAll('@', tag));
  await expectAsSingle([...within(tagIn(0)), ...within(tagIn(127)), 'SELECT 63', ...within('')]);
}

beforeAll(async () => {
  options.push({ ...(await nodeOptions('a', 2)), databases: 64 }, { ...(await nodeOptions('b', 1)), databases: 64 });
  nodes.push(...(await Promise.all(options.map(start))));
  single = await UnitServer.start({ shards: 1, databases: 64 });
  await waitFor(async () => (await nodes[0]?.call('GROUP', 'SPREAD', 1)) === 'OK');
});

afterAll(() => Promise.all([single, ...nodes].map((node) => node.close())));

it('has every family with keys, and every blocking command', () => {
  const names = FAMILIES.map((line) => line.split(' ')[0]?.toLowerCase());
  const used = COMMANDS.filter(({ name }) => names.includes(name));
  const keyed = COMMANDS.filter(({ name, keys }) => keys[0] && keys[0].access !== 'not_key' && /^[a-z]+$/.test(name));
  const missing = keyed.filter((one) => (blocks(one) ? !used.includes(one) : !used.some((u) => u.group === one.group)));
  expect(missing.map(({ name }) => name)).toEqual([]);
});

it('a cluster that was never split takes all commands', async () => {
  const whole = ['SWAPDB 0 2', 'GET w2', 'SWAPDB 0 2', 'MULTI', 'SCRIPT LOAD return(1)', 'DBSIZE', 'SELECT 1', 'EXEC'];
  await expectAsSingle(MIXING, nodes.slice(0, 1));
  await expectAsSingle(whole, nodes.slice(0, 1));
});

it('a group without bins changes nothing for clients', async () => {
  await expect.poll(() => nodes[1]?.call('GROUP', 'MEET', `127.0.0.1:${options[0]?.port}`)).toBe('OK');
  await waitFor(() => [0, 1].every((node) => statusAt(node).groups.flatMap((group) => group.nodes).length === 2));
  await expectAsSingle(MIXING);
});

it('after a move', async () => {
  const waiter = await (nodes[0] as UnitServer).open();
  const waited = waiter.call('BLPOP', tagIn(0), tagIn(1), 0);
  await waitFor(() => nodes[0]?.server.parts.blocked.size === 1);
  await move(0, 1, ODD_BINS);
  expect(await waited).toMatch(/^-CROSSSLOT/);
  await expectFamilies();
  for (const node of nodes) {
    expect(await node.call('LMOVE', 'todo', 'doing', 'LEFT', 'LEFT')).toMatch(/^-CROSSSLOT/);
    expect(await node.call('EVAL', "return redis.call('move', KEYS[1], 1)", 1, 'w2')).toMatch(/MOVE is not allowed/);
  }
});

it('takes JSON.MSET and JSON.MGET apart by group', async () => {
  const [a, b, c] = [0, 1, 2].map((bin) => `${tagIn(bin)}json`);
  const lines = [`JSON.MSET ${a} $ [1] ${b} $ [2] ${c} $ [3]`, `JSON.MGET ${b} ${a} none ${c} $[0]`];
  await expectAsSingle([...lines, `JSON.MSET ${a} $ [1] ${b} $`, `JSON.MGET ${a} ${b} $[`]);
});

it('after snapshots', async () => {
  for (const node of nodes) {
    const client = await node.open();
    for (const words of [['CLIENT', 'SETNAME', 'cluster-client'], ['RAFT', 'SNAPSHOT'], ['SAVE']])
      expect(await client.call(...words)).toBe('OK');
    client.close();
  }
  await expectFamilies();
});

it('after a restart', async () => {
  for (const [i, { server }] of nodes.entries()) {
    await server.stop({ saves: false });
    nodes[i] = await start({ ...options[i], dir: server.parts.config.current.dir });
  }
  for (const node of nodes) await expect.poll(() => node.call('EXISTS', tagIn(0), tagIn(1))).toBe(0);
  await expectFamilies();
});

it('keys mix freely again once one group has them all', async () => {
  const evenBins = ALL_BINS.filter((bin) => bin % 2 === 0);
  await move(0, 1, evenBins);
  await expectFamilies();
  await expectAsSingle(MIXING);
});
