/** Random commands on registers' values must get the replies that the model expects of an ordinary database. */
import { expect, it } from 'vitest';
import { eachKey } from '../../src/config/commands/find-keys.js';
import { findCallable } from '../../src/coordinator/transactions/runner/callable.js';
import { Random } from '../support/random.js';
import { TestMachine } from '../support/registers.js';
import { predict } from './focused.js';
import { Requests } from './generate/index.js';
import { Model } from './model/index.js';

const ROUNDS = Number(process.env.ROUNDS ?? 3000);
/** Encodings are chosen anew with each load, and a scan returns everything at once. */
const DIFFERENT = /^(object\|.*|memory\|usage|[hsz]scan|move|copy)$/;

function onlyKeyOf(words: readonly string[]): string | undefined {
  const callable = findCallable(words);
  if (callable === undefined || !callable.isInEngine || DIFFERENT.test(callable.command.name)) return undefined;
  if (callable.command.spec.keyPatterns && words.slice(2).some((word) => word.includes('*'))) return undefined;
  const keys = new Set([...eachKey(callable.command, words.slice(callable.first))].map(({ key }) => key));
  return keys.size === 1 ? [...keys][0] : undefined;
}

it.each([2, 3] as const)('answers as an ordinary database in RESP%i, whichever node runs a command', (protocol) => {
  const random = new Random(Number(process.env.SEED ?? protocol));
  const requests = new Requests(random, { keys: 30, valueMax: 600, elements: 300, bulky: 0.02 });
  const nodes = [new TestMachine(), new TestMachine()];
  const values = new Map<string, Uint8Array | undefined>();
  const model = new Model(1);
  model.protocol = protocol;
  model.now = 1_700_000_000_000n;
  for (let round = 0; round < ROUNDS; round++) {
    if (random.chance(0.05)) model.now += BigInt(random.pick([1, 10, 1000]));
    const words = requests.next(model);
    const args = words.map((word) => word.toString('latin1'));
    const key = onlyKeyOf(args);
    if (key === undefined) continue;
    const node = random.pick(nodes);
    node.nowMs = Number(model.now);
    const { value, replies } = node.machine.run(key, values.get(key), [{ args, protocol }]);
    const [reply = ''] = replies;
    if (reply.endsWith('Nothing was changed\r\n')) {
      // Expiry takes effect all the same.
      if (value !== values.get(key)) expect(value).toEqual(node.machine.run(key, values.get(key), []).value);
      continue;
    }
    values.set(key, value);
    const expected = predict(model, words);
    const bytes = Buffer.from(reply, 'latin1');
    if (Buffer.isBuffer(expected) ? expected.equals(bytes) : expected?.accepts(bytes)) continue;
    expect.fail(
      `round ${round}: ${args.join(' ').slice(0, 200)}: ${reply.slice(0, 400)} / ${String(expected).slice(0, 400)}`,
    );
  }
});
