/** What a split unit sends to keep its keys from expiring. Its channel answers from a list, and its clock is a fake. */
import { expect, it } from 'vitest';
import { LAPSED, Lifetimes } from '../../../../src/coordinator/transactions/split/lifetimes.js';

const KEY = Buffer.from('key');
const DIALECT = { database: 0, protocol: 2 };
const WALL_MS = 1_000_000;

function make(mayPostpone = true) {
  const state = { now: 0, sent: [] as string[], replies: [] as string[] };
  const channel = {
    ask: async (lists) =>
      lists.map((list) => {
        const isOpen = /^multi.*(?<!exec)$/.test(state.sent.at(-1) ?? '');
        const text = list.map((words) => words.flat().join(' ')).join('; ');
        state.sent.push(isOpen ? `${state.sent.pop()}; ${text}` : text);
        const reply = /^multi.*(?<!exec)$/.test(text) ? '+QUEUED' : state.replies.shift();
        return [Buffer.from(`${reply}\r\n`.replaceAll(' ', '\r\n'))];
      }),
  };
  const lifetimes = new Lifetimes({ elapsed: () => state.now, wall: () => WALL_MS + state.now }, mayPostpone);
  const send = async (name: string, ...replies: string[]) => {
    Object.assign(state, { sent: [], replies });
    const step = { channel, commands: [[name, [KEY]]], isTransaction: false, keys: [KEY], isReused: () => true };
    const sent = { ...step, setsNoExpiry: name === 'lpop' };
    return String(await lifetimes.send([sent as never], DIALECT, name !== 'get')).trim();
  };
  return { state, lifetimes, send };
}

it('shows each step the true expiry, and restores it at the end', async () => {
  const { state, lifetimes, send } = make();
  expect(await send('incr', `*3 :1 :${WALL_MS + 5} :1`)).toBe(':1');
  // The key could expire between two requests.
  expect(state.sent).toEqual(['multi; incr key; pexpiretime key; pexpire key 2000 gt; exec']);
  state.now = 500;
  expect(await send('incr', `*5 :1 :0 :2 :${WALL_MS + 501} :1`)).toBe(':2');
  expect(state.sent).toEqual([
    `multi; pexpire key 1; pexpireat key ${WALL_MS + 5} gt; incr key; pexpiretime key; pexpire key 2000 gt; exec`,
  ]);
  await lifetimes.restore();
  expect(state.sent.at(-1)).toBe(`multi; pexpire key 1; pexpireat key ${WALL_MS + 501} gt; exec`);
});

it('leaves a distant expiry alone, however long a step takes', async () => {
  const { state, lifetimes, send } = make();
  await send('incr', `*3 :1 :${WALL_MS + 60_000} :0`);
  state.now = 30_000;
  expect([lifetimes.hasNear, await send('get', ':1'), state.sent]).toEqual([false, ':1', ['get key']]);
  state.now = 59_500;
  expect(lifetimes.hasNear).toBe(true);
});

it('sends a write alone only if the key has no expiry, and cannot get one', async () => {
  const [lasting, expiring] = [make(), make()];
  await lasting.send('get', ':-1', ':1');
  await expiring.send('get', ':60000', ':1');
  await lasting.send('lpop', ':1');
  await expiring.send('lpop', `*3 :1 :${WALL_MS + 60_000} :0`);
  expect([lasting.state.sent, expiring.state.sent]).toEqual([['lpop key'], [expect.stringMatching(/^multi/)]]);
  await lasting.send('incr', '*3 :1 :-1 :0');
  expect(lasting.state.sent).toEqual([expect.stringMatching(/^multi/)]);
});

it('refuses a key that has expired before it could be kept', async () => {
  const { state, lifetimes, send } = make();
  await send('get', ':3', ':1');
  state.replies = ['*3 :0 :-2 :0'];
  expect(await lifetimes.postponeNear()).toBe(false);
  await expect(send('incr')).rejects.toBe(LAPSED);
  expect(state.sent).toEqual([]);
});

it('writes nothing under shared locks, and notices that a key may have expired', async () => {
  const { state, lifetimes, send } = make(false);
  await send('get', ':3', ':1');
  expect(lifetimes.hasNear).toBe(false);
  // The PTTL may have been 2.01 ms, and the time may be 2.99.
  state.now = 2;
  await expect(send('get', '$-1')).rejects.toBe(LAPSED);
});
