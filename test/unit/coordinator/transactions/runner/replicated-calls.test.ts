/** A logged script gets the same replies on replicas that differ in shards, forms, history and unfreed expired data. */
import { expect, it } from 'vitest';
import { isDeterministic } from '../../../../../src/config/commands/deterministic.js';
import { PUBLIC_COMMANDS } from '../../../../../src/config/commands/table.js';
import { bytesUsed, startMeter, stepsUsed, UNSUPERVISED } from '../../../../../src/coordinator/lua/runtime/meter.js';
import { type Callable, findCallable } from '../../../../../src/coordinator/transactions/runner/callable.js';
import { ReplicatedCalls } from '../../../../../src/coordinator/transactions/runner/level-4/replicated-calls.js';
import { BATCH_LOGGED } from '../../../../../src/engine/layout/batch.js';
import { Requests } from '../../../../fuzz/generate/index.js';
import { Model } from '../../../../fuzz/model/index.js';
import { Speaker } from '../../../../fuzz/speaker.js';
import { FakeClock } from '../../../../support/fake-clock.js';
import { Random } from '../../../../support/random.js';
import { SEED } from '../../../../support/seed.js';
import { Stack } from '../../../../support/stack.js';
import { commandOf, TestSession } from '../../../../support/test-session.js';
import { housekeep, stringsOf } from '../../../../support/values.js';

const ROUNDS = Number(process.env.ROUNDS ?? 40);
const START = new FakeClock().now();

class Replica {
  readonly stack: Stack;
  readonly session: TestSession;
  #calls!: ReplicatedCalls;

  constructor(shards: number, entries: number) {
    this.stack = new Stack({
      shards,
      maxmemory: '2gb',
      hashMaxListpackEntries: entries,
      setMaxListpackEntries: entries,
      setMaxIntsetEntries: entries,
      zsetMaxListpackEntries: entries,
      hllSparseMaxBytes: entries,
    });
    this.session = new TestSession(this.stack);
  }

  begin(index = 1, timeMs = START, protocol = 2, storeLimit = Number.POSITIVE_INFINITY): this {
    for (const { exports } of this.stack.shards) {
      exports.setReplicated(1);
      exports.setMark(index, timeMs, 0, 16, 0);
    }
    this.session.sequence = 0;
    this.session.start({ flags: BATCH_LOGGED, protocol, nowMs: timeMs });
    this.#calls = new ReplicatedCalls(this.session, storeLimit);
    return this;
  }

  /** The reply, and all else that could make the script go on differently. */
  observe(words: readonly string[]): [string, ...number[]] {
    startMeter(UNSUPERVISED);
    const { bytes, start, end } = this.#calls.call(findCallable(words) as Callable, words);
    return [bytes.toString('latin1', start, end), stepsUsed(), bytesUsed(), this.session.sequence];
  }

  /** Passes all values through the snapshot format. */
  reload(): void {
    const { session } = this;
    for (const name of stringsOf(session.line('KEYS *'))) {
      const key = Buffer.from(name, 'latin1');
      const payload = Buffer.from(stringsOf(`*1\r\n${session.ask('DUMP', key)}`)[0] as string, 'latin1');
      const expiry = session.ask('PEXPIRETIME', key).slice(1, -2).replace('-1', '0');
      expect(session.ask('RESTORE', key, expiry, payload, 'REPLACE', 'ABSTTL')).toBe('+OK\r\n');
    }
  }
}

async function makeReplicas(): Promise<[Replica, Replica, Replica]> {
  const replicas: [Replica, Replica, Replica] = [new Replica(1, 512), new Replica(4, 0), new Replica(3, 8)];
  for (const { stack } of replicas) await stack.settle();
  return replicas;
}

function agreed(replicas: readonly Replica[], words: readonly string[]): string {
  const [first, ...others] = replicas.map((replica) => replica.observe(words));
  for (const other of others) expect(other, JSON.stringify(words).slice(0, 300)).toEqual(first);
  return first?.[0] as string;
}

it(`random commands (SEED=${SEED} ROUNDS=${ROUNDS})`, async () => {
  const random = new Random(SEED);
  const replicas = await makeReplicas();
  // The model only helps to draw requests that make sense.
  const model = new Model(16);
  const requests = new Requests(random, { keys: 20, valueMax: 1000, elements: 300 });
  for (let index = 1, timeMs = START; index <= ROUNDS; index++, timeMs += random.below(random.pick([20, 5000]))) {
    const speaker = new Speaker({ client: { takeReplies: () => [] }, model, requests });
    model.now = BigInt(timeMs);
    for (const replica of replicas) replica.begin(index, timeMs, 2 + (index % 2));
    for (let i = 0; i < 100; i++) {
      const words = requests.next(model);
      if (commandOf(words) === undefined) continue;
      speaker.askFor(words);
      agreed(
        replicas,
        words.map((word) => word.toString('latin1')),
      );
    }
    if (random.chance(0.3)) replicas[2].reload();
    for (const { session } of replicas) session.keep();
    housekeep(replicas[1].stack);
  }
});

it.each([
  ['SCAN', (name: string) => ['SET', name, '1']],
  ['SSCAN k', (name: string) => ['SADD', 'k', name]],
  ['HSCAN k', (name: string) => ['HSET', 'k', name, '1']],
  ['ZSCAN k', (name: string) => ['ZADD', 'k', '1', name]],
  ['ZSCAN k', (name: string) => ['ZADD', 'k', name.slice(1, 4), name]],
])('%s returns every name once, in the same pages (%#)', async (scan, add) => {
  const replicas = (await makeReplicas()).map((replica) => replica.begin());
  const names: string[] = [];
  for (const size of [400, 2500]) {
    while (names.length < size) {
      const length = names.length === 1007 ? 40_000 : names.length > 1000 ? names.length % 50 : 0;
      names.push(`n${names.length}`.padEnd(length, '7'));
      for (const replica of replicas) replica.observe(add(names.at(-1) as string));
    }
    for (const ending of ['', '7']) {
      const found: string[] = [];
      let cursor = '0';
      do {
        const lines = agreed(replicas, [...scan.split(' '), cursor, 'MATCH', `*${ending}`]).split('\r\n');
        cursor = lines[2] as string;
        expect(lines.length).toBeLessThan(600);
        found.push(...lines.filter((line) => line.startsWith('n')));
      } while (cursor !== '0');
      expect(found.sort()).toEqual(names.filter((name) => name.endsWith(ending)).sort());
    }
  }
});

it('stored logs rely on these orders and draws', async () => {
  const replicas = (await makeReplicas()).map((replica) => replica.begin());
  const lines = [
    'HSET h c 1 a 3 b 2',
    'SADD s 9 10 8',
    'ZADD z 1 a 2 b 3 c',
    'HKEYS h',
    'HVALS h',
    'SMEMBERS s',
    'KEYS *',
  ];
  const draws = ['SORT_RO s BY nosort', 'SRANDMEMBER s -6', 'HRANDFIELD h 2', 'ZRANDMEMBER z -4', 'SPOP s 2'];
  const replies = [...lines, ...draws].map((line) => agreed(replicas, line.split(' ')));
  expect(replies.slice(3).map((reply) => stringsOf(reply).join(' '))).toMatchInlineSnapshot(`
    [
      "a b c",
      "3 2 1",
      "10 8 9",
      "h s z",
      "10 8 9",
      "9 10 10 9 10 9",
      "b a",
      "b a b c",
      "10 8",
    ]
  `);
});

it.each(['SETBIT # 800000 1', 'COPY set #', 'SUNIONSTORE # set', 'SORT set ALPHA STORE #', 'BITOP NOT # text'])(
  'a loop of %s reaches the limit on stored bytes',
  (line) => {
    const replica = new Replica(2, 128).begin(1, START, 2, 1_050_000);
    replica.session.ask('SADD', 'set', 'x'.repeat(100_000));
    replica.session.ask('SET', 'text', 'x'.repeat(100_000));
    const run = (i: number) => replica.observe(line.replace('#', `k${i}`).split(' '));
    for (let i = 0; i < 10; i++) run(i);
    expect(() => run(10)).toThrow(expect.objectContaining({ reason: 'stored' }));
  },
);

it('only these commands are refused: audit a new one (commands/deterministic.ts)', () => {
  const all = PUBLIC_COMMANDS.flatMap((command) => [command, ...command.subcommands.values()]);
  // The families with a dot came with level 8, which logs no scripts.
  const older = all.filter(({ name }) => !name.includes('.'));
  const refused = older.filter((command) => command.place !== 'acceptor' && !isDeterministic(command));
  expect(
    refused
      .map(({ name }) => name)
      .sort()
      .join(' '),
  ).toBe(
    'dbsize delifeq dump memory|usage object|encoding object|freq object|idletime pfdebug pfselftest randomkey xcfgset xidmprecord',
  );
  expect(new Replica(1, 128).begin().observe(['DBSIZE'])[0]).toMatch(/^-ERR 'dbsize' is not allowed in a script that/);
});

it.each([
  ['LREM list 1 none', 1000],
  ['LREM list 1 7', 0],
  ['LPOS list none', 1000],
  ['LPOS list 7', 0],
  ['SORT list LIMIT 0 1', 1000],
  ['BITCOUNT text', 100],
  ['KEYS none', 6400],
])('the 17th %s of a run costs %i steps more than the first', async (line, steps) => {
  const replica = (await makeReplicas())[1].begin(1, START, 3);
  replica.observe(['RPUSH', 'list', ...Array(1000).fill('7')]);
  replica.observe(['SET', 'text', 'x'.repeat(6400)]);
  const calls = Array.from({ length: 17 }, () => replica.observe(line.split(' ')).slice(0, 2));
  expect(calls[16]).toEqual([calls[0]?.[0], Number(calls[0]?.[1]) + steps]);
});
