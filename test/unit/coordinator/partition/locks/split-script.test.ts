/** When a split script takes the escalation lock. Its unit is a fake. */
import { expect, it } from 'vitest';
import { commandId } from '../../../../../src/config/commands/table.js';
import { LateScripts } from '../../../../../src/coordinator/partition/locks/late-scripts.js';
import { ESCALATION_LOCK } from '../../../../../src/coordinator/partition/locks/lock-id.js';
import { SplitScript } from '../../../../../src/coordinator/transactions/eval/split-script.js';
import { Failure } from '../../../../../src/rings/messages/value.js';

const SHA = 'a'.repeat(40);
const integer = (value: number) => [Buffer.from(`:${value}\r\n`)];

/** Each of the `steps` is a command and its key, or a function that runs between two commands. */
function scriptOf() {
  const state = { steps: [] as (string | (() => unknown))[] };
  const locks = { hasEffects: false, wanted: new Set<number>() };
  const lateScripts = new LateScripts();
  const unit = { locks, keep: async () => undefined, call: async () => [integer(1)] };
  const runSplit = async ({ call }) => {
    for (const step of state.steps) {
      const [name, key] = typeof step === 'string' ? step.split(' ') : [void step()];
      const reply = name && (await call([{ command: commandId(name), args: [key], database: 0, protocol: 2 }]));
      if (reply instanceof Failure) return reply;
    }
    return {};
  };
  const server = { executor: { runSplit }, routing: { locks: { lateScripts } } };
  const script = new SplitScript(
    server as never,
    {} as never,
    unit as never,
    { flags: 0, code: { sha: SHA }, keys: [] } as never,
  );
  const run = (...steps: typeof state.steps) => {
    state.steps = steps;
    return script.attempt();
  };
  return { state, locks, lateScripts, script, run };
}

it('takes the escalation lock if another run has locked late since it began', async () => {
  const { locks, lateScripts, script, run } = scriptOf();
  script.mayEscalate = true;
  for (let i = 0; i < 16; i++) lateScripts.note(SHA, { hasEffects: true, hasLockedLate: false });
  await run('get a', 'incr a');
  expect([...locks.wanted]).toEqual([]);
  await run('get a', () => lateScripts.note(SHA, { hasEffects: true, hasLockedLate: true }), 'incr a');
  expect([...locks.wanted]).toEqual([ESCALATION_LOCK]);
});
