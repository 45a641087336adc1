/** Compares streams with the fuzzer's model, at sizes and with histories that its mixed requests don't reach. */
import { describe, expect, it } from 'vitest';
import { STREAMS } from '../../../fuzz/generate/streams.js';
import { Values } from '../../../fuzz/generate/values.js';
import { Model, RULES } from '../../../fuzz/model/index.js';
import type { Rule } from '../../../fuzz/model/rule.js';
import { Random } from '../../../support/random.js';
import { type Arg, bulkBytes, bytesOf } from '../../../support/resp.js';
import { Stack, type StackOptions } from '../../../support/stack.js';
import { checkValues, expectNoLeak, names } from '../../../support/values.js';

const GENERATORS = STREAMS.flatMap(([weight, generate]) => Array.from({ length: weight }, () => generate));
const SETUPS = [
  { seed: 1, shards: 1, dispatch: 'direct' },
  { seed: 2, shards: 4, dispatch: 'ring' },
] as const;

class Pair {
  readonly stack: Stack;
  readonly model = new Model(1);

  constructor(options: StackOptions) {
    this.stack = new Stack({ ...options, maxmemory: 1024 ** 3 });
  }

  async run(requests: readonly (readonly Arg[])[]): Promise<void> {
    this.model.now = BigInt(this.stack.clock.now());
    const replies = await this.stack.askAll(...requests);
    for (const [i, request] of requests.entries()) {
      const [name, ...args] = request.map((arg) => Buffer.from(bytesOf(arg)));
      const rule = RULES[String(name).toLowerCase()] as Rule;
      const expected = (rule(this.model, args) as Buffer).toString('latin1');
      const reply = replies[i] as string;
      if (reply === expected) continue;
      const differs = [...`${expected}.`].findIndex((c, at) => c !== reply[at]);
      const around = (text: string) => text.slice(Math.max(0, differs - 60), differs + 60);
      expect(
        around(reply),
        request
          .map((arg) => String(arg).slice(0, 45))
          .slice(0, 20)
          .join(' '),
      ).toBe(around(expected));
    }
  }

  lines(...lines: string[]): Promise<void> {
    return this.run(lines.map((line) => line.split(' ')));
  }

  /** Rebuilds a stream as a replica would from a snapshot, which must not change any later reply. */
  async reload(key: string): Promise<void> {
    const payload = bulkBytes(Buffer.from(await this.stack.ask('DUMP', key), 'latin1'));
    expect(await this.stack.ask('RESTORE', key, 0, payload, 'REPLACE')).toBe('+OK\r\n');
  }
}

describe.each(SETUPS)('streams with seed $seed, $shards shards, $dispatch dispatch', ({ seed, ...options }) => {
  it('reply as the model does to random commands, and leave copies as they were', async () => {
    const pair = new Pair(options);
    const { stack, model } = pair;
    const random = new Random(seed);
    const values = new Values(random, { keys: 8, valueMax: 40_000, long: 2, elements: 400, bulky: 0.03 });
    model.protocol = seed % 2 === 0 ? 3 : 2;
    await stack.ask('HELLO', model.protocol);
    for (let round = 0; round < 20; round++) {
      for (let i = 0; i < 100; i++) {
        await pair.run([random.pick(GENERATORS)({ random, values, model }) as Arg[]]);
        stack.clock.advance(random.pick([0, 0, 1, 200]));
      }
      const key = random.pick(model.live());
      await pair.run([
        ['XINFO', 'STREAM', 'copy', 'FULL', 'COUNT', 0],
        ['COPY', key, 'copy', 'REPLACE'],
      ]);
      if (random.chance(0.5)) await pair.reload(key);
      checkValues(stack);
    }
    await expectNoLeak(stack);
  });

  it('reply as the model does to commands that take many steps', async () => {
    const pair = new Pair(options);
    // V8 hashes only the low 64 bits of a BigInt, so the model is slow unless sequence numbers differ.
    const ids = (from: number, count: number) => Array.from({ length: count }, (_, i) => `1-${from + i}`).join(' ');
    await pair.lines(...names('f', 1300).map((field, i) => `XADD s 1-${i + 1} ${field} ${'v'.repeat(i % 90)}`));
    await pair.lines('XGROUP CREATE s g 0', 'XGROUP CREATE s h 0', 'XREADGROUP GROUP h a COUNT 900 STREAMS s >');
    for (const line of [
      `XADD s * ${ids(0, 3000)}`,
      'XTRIM s MAXLEN ~ 1150',
      'XREVRANGE s + -',
      'XREADGROUP GROUP g a STREAMS s >',
      `XCLAIM s g b 0 ${ids(400, 500)} IDLE 70`,
      `XNACK s g SILENT IDS 300 ${ids(800, 300)}`,
      'XPENDING s g IDLE 50 - + 650',
      'XREADGROUP GROUP g c CLAIM 50 COUNT 600 STREAMS s >',
      'XREADGROUP GROUP h a STREAMS s 0',
      `XDEL s ${ids(1, 4000)} x`,
      `XDELEX nothing IDS 4000 ${ids(1, 4000)}`,
      `XACK s h ${ids(250, 4000)}`,
      `XACKDEL s g ACKED IDS 200 ${ids(220, 200)}`,
      'XAUTOCLAIM s h b 0 - COUNT 500',
      'XGROUP DELCONSUMER s g c',
      'XTRIM s MAXLEN 1000 ACKED',
      'XTRIM s MINID 1-500 ACKED',
      'XADD s MAXLEN 700 ACKED * f v',
      'XADD s MAXLEN 300 DELREF * f v',
      'XGROUP DESTROY s g',
    ]) {
      await pair.lines(line, 'XINFO STREAM s FULL', 'XPENDING s g');
      pair.stack.clock.advance(1);
    }
    await pair.lines(...names('XGROUP CREATECONSUMER s h c', 350), 'XPENDING s h', 'XINFO CONSUMERS s h');
    await pair.lines('XINFO STREAM s FULL COUNT 0');
    checkValues(pair.stack);
    await expectNoLeak(pair.stack);
  });

  it('read many keys and long values in one command', async () => {
    const pair = new Pair(options);
    const keys = names('key', 400);
    await pair.run(keys.map((key, i) => ['XADD', key, 1, 'f', key.repeat(i < 6 ? 80_000 : 1)]));
    await pair.run(keys.map((key) => ['XGROUP', 'CREATE', key, 'g', 0]));
    const from = (id: string, ...more: string[]) => [...keys, ...more, ...[...keys, ...more].map(() => id)].join(' ');
    const read = 'XREADGROUP GROUP g c STREAMS';
    await pair.lines(
      `XREAD STREAMS ${from('0', 'none')}`,
      `${read} ${from('>', 'none')}`,
      `${read} ${from('>', 'key1')}`,
    );
    await expectNoLeak(pair.stack);
  });
});
