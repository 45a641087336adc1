/** What a split script does about keys that expire, and when it takes the escalation lock. Its unit and clock are fakes. */
import { expect, it } from 'vitest';
import { commandId } from '../../../../../src/config/commands/table.js';
import { LateScripts } from '../../../../../src/coordinator/partition/locks/late-scripts.js';
import { ESCALATION_LOCK } from '../../../../../src/coordinator/partition/locks/lock-id.js';
import { SplitScript } from '../../../../../src/coordinator/transactions/eval/split-script.js';
import { Failure, OK } from '../../../../../src/rings/messages/value.js';

const SHA = 'a'.repeat(40);
const STRICT = new Failure('CROSSSLOT it must be isolated');
const integer = (value: number) => [Buffer.from(`:${value}\r\n`)];

/** Each of the `steps` is a command and its key, or a function that runs between two commands. Every key has `ttlMs` left. */
function scriptOf(ttlMs: number, strictError?: Failure) {
  const state = { now: 0, causes: [] as string[], steps: [] as (string | (() => unknown))[] };
  const locks = { isUnlocked: false, hasEffects: false, wanted: new Set<number>() };
  const lateScripts = new LateScripts();
  const unit = {
    locks,
    send: async () => [integer(ttlMs), integer(1)],
    call: async () => [integer(1)],
    loseIsolation: (cause: string) => {
      state.causes.push(cause);
      return strictError;
    },
  };
  const runSplit = async ({ call }) => {
    for (const step of state.steps) {
      const [name, key] = typeof step === 'string' ? step.split(' ') : [void step()];
      const reply = name && (await call({ command: commandId(name), args: [key], database: 0, protocol: 2 }));
      if (reply instanceof Failure) return reply;
    }
    return {};
  };
  const server = { elapsed: () => state.now, executor: { runSplit }, routing: { locks: { lateScripts } } };
  const script = new SplitScript(
    server as never,
    {} as never,
    unit as never,
    { flags: 0, code: { sha: SHA } } as never,
  );
  const run = (...steps: typeof state.steps) => {
    state.steps = steps;
    return script.attempt();
  };
  const pass = (ms: number) => () => (state.now += ms);
  return { state, locks, lateScripts, script, run, pass };
}

it('is not isolated if it uses a key again that may have expired', async () => {
  const { state, run, pass } = scriptOf(100);
  expect(await run('exists a', pass(99), 'incr a', pass(1), 'incr b')).toBe(OK);
  expect(state.causes).toEqual([]);
  expect(await run('exists a', pass(100), 'incr a')).toBe(OK);
  expect(state.causes).toEqual(['expiry']);
});

it('minds neither keys without an expiry, nor the two that it has waited for', async () => {
  const lasting = scriptOf(-1);
  await lasting.run('exists a', lasting.pass(1e6), 'incr a');
  expect(lasting.state.causes).toEqual([]);
  const { state, run, pass } = scriptOf(1);
  await run('exists a', 'exists b', 'exists c', pass(5), 'incr a', 'incr b');
  expect(state.causes).toEqual([]);
  await run('exists a', 'exists b', 'exists c', pass(5), 'incr c');
  expect(state.causes).toEqual(['expiry']);
});

it('ends there if isolation is required, and says that it has written', async () => {
  const { run, pass } = scriptOf(100, STRICT);
  expect(await run('exists a', pass(100), 'get a')).toBe(STRICT);
  expect(await run('exists a', pass(100), 'incr a')).toMatchObject({
    text: expect.stringMatching(/^UNKNOWNOUTCOME .*: it must be isolated$/),
  });
});

it('takes the escalation lock if another run has locked late since it began', async () => {
  const { locks, lateScripts, script, run } = scriptOf(-1);
  script.mayEscalate = true;
  for (let i = 0; i < 16; i++) lateScripts.note(SHA, { hasEffects: true, hasLockedLate: false });
  await run('get a', 'incr a');
  expect([...locks.wanted]).toEqual([]);
  await run('get a', () => lateScripts.note(SHA, { hasEffects: true, hasLockedLate: true }), 'incr a');
  expect([...locks.wanted]).toEqual([ESCALATION_LOCK]);
});
