/** `ringshard import --follow` of a real Redis and Valkey. `FOLLOW_SEEDS=1,2,3` runs the fuzzer with other seeds. */
import { describe, expect, it } from 'vitest';
import { Requests } from '../../fuzz/generate/index.js';
import { Model } from '../../fuzz/model/index.js';
import { Speaker } from '../../fuzz/speaker.js';
import { allKeys } from '../../support/all-keys.js';
import { freePort } from '../../support/free-port.js';
import { library } from '../../support/functions.js';
import { startImport } from '../../support/import-process.js';
import { isInstalled, REDIS, REDIS_PEERS, type RedisPeer } from '../../support/installed.js';
import { Random } from '../../support/random.js';
import { RawClient, request } from '../../support/raw-client.js';
import { fileIn, runTool, useSavingServers } from '../../support/saving-servers.js';
import { useServers } from '../../support/servers.js';
import { waitFor } from '../../support/wait.js';

const SEEDS = (process.env.FOLLOW_SEEDS ?? '1').split(',').map(Number);
const ROUNDS = 15;
const DATABASES = [0, 1, 2, 3];
const BLOCKING = /^(b[lrz]|xread)/i;
/** Commands whose result does not follow from what the source sends. Only a comparison can mend what they leave. */
const UNREPEATABLE: readonly RegExp[] = [
  // The order of equal weights, and a range of members whose scores differ, depend on the encoding.
  /^sort (?=.* by )(?=.* store )/is,
  /^(zremrangebylex|zrangestore .* (bylex|limit -))/is,
  // It can lengthen the string without being sent.
  /^bitfield .* fail /is,
  // These trims depend on the nodes of the source's stream.
  /^x(add|trim) .* (acked|minid ~)( |$)/is,
  // Valkey keeps a count that exceeds the stream's entries.
  /^xgroup .* entriesread /is,
];
const ROUND_MS = 50n;
const FUTURE = 4_000_000_000_000;

const { newDirectory, start, startPeer } = useSavingServers();
const { later } = useServers();

async function setUp(kind: RedisPeer) {
  const options = ['--repl-diskless-sync-delay', '0', '--databases', `${DATABASES.length}`, '--hz', '100'];
  const [source, target] = await Promise.all([startPeer(kind, newDirectory(), ...options), start({ shards: 2 })]);
  const follow = async (url = source.url, ...flags: string[]) => {
    const run = startImport(later, '--follow', url, target.url, ...flags);
    const until = async (state: RegExp): Promise<void> => {
      await waitFor(() => state.test(run.text()) || /^ringshard import:/m.test(run.text()));
      expect(run.text()).toMatch(state);
    };
    await until(/^(in sync|comparing|safe)/m);
    return { ...run, until };
  };
  return { source, target, follow };
}

async function runAll(client: RawClient, ...lines: readonly string[]): Promise<void> {
  for (const line of lines) expect(String(await client.call(...line.split(' '))), line).not.toMatch(/^-[A-Z]/);
}

/** The model only guides the generator: the source decides what a command does, and its replies do not matter. */
function fuzzer(client: RawClient, seed: number): (count: number) => Promise<void> {
  const model = new Model(DATABASES.length);
  model.now = BigInt(Date.now());
  const requests = new Requests(new Random(seed), { keys: 40, valueMax: 20_000, elements: 300 });
  const speaker = new Speaker({ client: { takeReplies: () => [] }, model, requests });
  return async (count) => {
    model.now += ROUND_MS;
    client.send(request('CLIENT', 'REPLY', 'OFF'));
    for (let i = 0; i < count; i++) {
      const words = requests.next(model);
      const line = words.map((word) => word.toString('latin1', 0, 20)).join(' ');
      if (UNREPEATABLE.some((pattern) => pattern.test(line))) continue;
      const bytes = speaker.askFor(words);
      client.send(BLOCKING.test(line) ? Buffer.concat([request('MULTI'), bytes, request('EXEC')]) : bytes);
    }
    await client.call('CLIENT', 'REPLY', 'ON');
    await client.call('WAIT', 1, 1);
  };
}

describe.for(REDIS_PEERS)('following $title', (kind) => {
  const withPeer = it.skipIf(!isInstalled(kind.program));

  withPeer.for(SEEDS)("keeps up with the fuzzer's commands, seed %i", async (seed) => {
    const { source, target, follow } = await setUp(kind);
    const writer = await RawClient.open(Number(new URL(source.url).port));
    later(() => writer.close());
    const fuzz = fuzzer(writer, seed);
    const expectEqual = (message: () => string) =>
      // Keys expire between the two reads, and before the source says so.
      expect
        .poll(
          async () => {
            const [theirs, ours] = [await allKeys(source.client, DATABASES), await allKeys(target.client, DATABASES)];
            const names = Object.keys({ ...theirs, ...ours }).filter((name) => theirs[name] !== ours[name]);
            return names.length === 0 ? [] : [message(), names.map((name) => [name, theirs[name], ours[name]])];
          },
          { interval: 10, timeout: 20_000 },
        )
        .toEqual([]);
    await fuzz(500);
    const run = await follow(source.url);
    for (let round = 0; round < ROUNDS; round++) {
      await fuzz(200);
      await expectEqual(() => `FOLLOW_SEEDS=${seed}, round ${round}: ${run.text()}`);
    }
    await source.client.call('CLIENT', 'PAUSE', 60_000, 'WRITE');
    expect(await run.stop()).toMatch(/^0 imported .*; nothing is missing/);
    await expectEqual(run.text);
  });

  withPeer('takes its expiring fields and its libraries, when it follows and from its file', async () => {
    const { source, target, follow } = await setUp(kind);
    const api = kind.name === 'valkey' ? 'server' : 'redis';
    const load = (name: string) =>
      source.client.call(
        'FUNCTION',
        'LOAD',
        library(name, "return redis.call('HLEN', keys[1])").replaceAll('redis', api),
      );
    await runAll(source.client, `HSETEX early PXAT ${FUTURE} FIELDS 2 a 1 b 2`, 'HSET early c 3');
    await load('early');
    const run = await follow();
    await runAll(
      source.client,
      'HSETEX late EX 9000 FIELDS 1 a 1',
      'HINCRBYFLOAT late a 1.5',
      'SET k 1',
      'SET k 2 IFEQ 1',
    );
    await load('late');
    expect(await run.stop()).toMatch(/^0 .* later writes; nothing is missing/);
    await runAll(source.client, 'SAVE');
    const [, dir] = (await source.client.call('CONFIG', 'GET', 'dir')) as [string, string];
    for (const { client } of [target, await start({ dir })]) {
      expect([await client.call('FCALL', 'early', 1, 'early'), await client.call('FCALL', 'late', 1, 'late')]).toEqual([
        3, 1,
      ]);
      expect(await allKeys(client, [0])).toEqual(await allKeys(source.client, [0]));
    }
  });
});

describe.skipIf(!isInstalled(REDIS.program))('the comparison', () => {
  it('copies again what differs before it says that it is safe to switch', async () => {
    const { source, target, follow } = await setUp(REDIS);
    const same = Array.from({ length: 700 }, (_, i) => `same${i} ${i}`).join(' ');
    await runAll(
      source.client,
      `MSET ${same} value 1 time 1 lost 1`,
      'RPUSH list a b',
      'SADD set 1 2',
      'ZADD zset 1 a',
    );
    await runAll(
      source.client,
      'XADD pending 1-1 f v',
      'XGROUP CREATE pending g 0',
      'XREADGROUP GROUP g c STREAMS pending >',
    );
    await runAll(source.client, `HSETEX field PXAT ${FUTURE} FIELDS 1 f v`, 'COPY field hash', 'COPY pending stream');
    await runAll(source.client, 'SETRANGE long 2000000 a');
    const run = await follow();
    await runAll(target.client, 'SET value 2', `PEXPIREAT time ${FUTURE}`, 'DEL lost', 'LMOVE list list LEFT RIGHT');
    await runAll(target.client, 'SADD set 3', 'ZADD zset 2 a', 'XACK pending g 1-1', 'HPERSIST field FIELDS 1 f');
    await runAll(target.client, 'SETRANGE long 1000000 b', 'SELECT 3', 'SET extra 1');
    const before = run.text().length;
    await runAll(source.client, 'XADD stream MAXLEN ~ 1 LIMIT 5 2-1 LIMIT 1', 'XTRIM stream MINID ~ 1 LIMIT 0');
    await waitFor(() => /^safe to switch.* compared/m.test(run.text().slice(before)));
    expect(await allKeys(target.client, DATABASES)).toEqual(await allKeys(source.client, DATABASES));
    expect(await run.stop()).toMatch(/^0 .*; copied 10 again that differed; nothing is missing/);
    expect(await target.client.call('SELECT', 0)).toBe('OK');
    expect(await target.client.call('HPEXPIRETIME', 'field', 'FIELDS', 1, 'f')).toEqual([FUTURE]);
  });

  it.for([{ flags: [] }, { flags: ['--no-compare'] }])(
    'mends keys that have expired on the destination before their renewal, with $flags',
    async ({ flags }) => {
      const { source, target, follow } = await setUp(REDIS);
      const soon = Date.now() + 300_000;
      await runAll(
        source.client,
        `SET renewed 1 PXAT ${soon}`,
        `SET counter 5 PXAT ${soon}`,
        `SET named 1 PXAT ${soon}`,
      );
      await runAll(
        source.client,
        `SET due 1 PXAT ${soon}`,
        `HSETEX hash PXAT ${soon} FIELDS 2 renewed 1 due 2`,
        'HSET hash kept 3',
      );
      const run = await follow(source.url, ...flags);
      await run.until(/^safe to switch/m);
      target.server.clock.advance('6m');
      await runAll(
        source.client,
        `PEXPIREAT renewed ${FUTURE}`,
        'INCR counter',
        'PERSIST counter',
        'RENAME named moved',
      );
      await runAll(source.client, 'PERSIST moved', `HPEXPIREAT hash ${FUTURE} FIELDS 1 renewed`);
      expect(await run.stop()).toMatch(/^0 .*; copied 4 again that differed; nothing is missing/);
      await runAll(source.client, 'DEL due', 'HDEL hash due');
      expect(await allKeys(target.client, [0])).toEqual(await allKeys(source.client, [0]));
    },
  );

  it('mends a key that has kept its old type, because its replacement has expired on the destination', async () => {
    const { source, target, follow } = await setUp(REDIS);
    await runAll(source.client, 'HSET hash a 1 b 2', 'EXPIRE hash 300', 'RPUSH name a');
    const run = await follow();
    await run.until(/^safe to switch/m);
    target.server.clock.advance('6m');
    await runAll(source.client, 'RENAME hash name', 'HDEL name a', 'PERSIST name');
    expect(await run.stop()).toMatch(/^0 .*; copied 1 again that differed; nothing is missing/);
    expect(await allKeys(target.client, [0])).toEqual(await allKeys(source.client, [0]));
  });

  it.each([
    ['SET k w', /^0 .*all writes are copied, but not compared \(.*NOPERM/],
    ['INCR due', /^1 .*cannot be compared: .*NOPERM/],
  ])('does not call a source safe that it may not read, after %s', async (write, ending) => {
    const { source, follow } = await setUp(REDIS);
    await runAll(source.client, 'SET due 1 EX 300', 'ACL SETUSER replica on nopass +psync +replconf +info +ping');
    const run = await follow(source.url.replace('//', '//replica@'));
    await run.until(/^in sync, but not compared: .*NOPERM/m);
    await runAll(source.client, write);
    expect(await run.stop()).toMatch(ending);
    expect(run.text()).not.toMatch(/safe to switch|nothing is missing/);
  });
});

it.for(REDIS_PEERS)('copies all masters of a cluster, and follows none of several: $title', async (kind, { skip }) => {
  if (!isInstalled(kind.program)) skip();
  const startMaster = async (slots: string) => {
    const busPort = await freePort();
    const master = await startPeer(kind, newDirectory(), '--cluster-enabled', 'yes', '--cluster-port', `${busPort}`);
    await runAll(master.client, `CLUSTER ADDSLOTSRANGE ${slots}`);
    return { ...master, busPort };
  };
  const [first, second, target] = [await startMaster('0 8191'), await startMaster('8192 16383'), await start()];
  expect(await runTool('import', first.url, target.url)).toMatch(/^1 .*8192 of 16384 slots/);
  await runAll(first.client, `CLUSTER MEET 127.0.0.1 ${new URL(second.url).port} ${second.busPort}`);
  for (const { client } of [first, second])
    await waitFor(async () => String(await client.call('CLUSTER', 'INFO')).includes('cluster_state:ok'));
  await runAll(first.client, 'SET b 1');
  await runAll(second.client, 'SET a 2');
  expect(await runTool('import', first.url, target.url)).toMatch(/^0 imported 2 keys/);
  expect(await runTool('export', second.url, fileIn(newDirectory()))).toMatch(/^0 exported 2 keys/);
  expect(await startImport(later, '--follow', '--replace', first.url, target.url).ended).toMatch(
    /^1 .*several masters/,
  );
  expect(await target.client.call('MGET', 'a', 'b')).toEqual(['2', '1']);
  await runAll(first.client, `CLUSTER SETSLOT 0 MIGRATING ${await second.client.call('CLUSTER', 'MYID')}`);
  expect(await runTool('import', second.url, target.url)).toMatch(/^1 .*are moving/);
});
