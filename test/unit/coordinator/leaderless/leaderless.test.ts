/** The main thread's side of the leaderless database, on a node whose consensus thread comes and goes. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { Leaderless } from '../../../../src/coordinator/leaderless/leaderless.js';

const CALL = { key: 'key', args: ['incr', 'key'], protocol: 2, isRead: false };

function make(): { leaderless: Leaderless; attach: () => string[] } {
  const leaderless = new Leaderless({
    config: { current: { leaderlessDatabase: 15, clusterEnabled: true } },
    acceptor: { records: { useLeaderless: () => {} } },
    groups: {},
    ports: [],
  } as never);
  const attach = (): string[] => {
    const posted: string[] = [];
    leaderless.attach(({ type }) => void posted.push(type));
    return posted;
  };
  return { leaderless, attach };
}

it('leaves no key to the shards while the node looks for its group', async () => {
  const { leaderless } = make();
  expect(leaderless.hasRegisters).toBe(true);
  expect(await leaderless.ask(CALL)).toMatch(/^-LOADING /);
});

it('answers what a thread has left behind, and allows the next one', async () => {
  const { leaderless, attach } = make();
  const first = attach();
  leaderless.review();
  const sent = leaderless.ask(CALL);
  await nextTurn();
  leaderless.detach();
  expect(await sent).toMatch(/^-UNKNOWNOUTCOME /);
  const second = attach();
  leaderless.review();
  expect([first, second]).toEqual([['registers-allowed', 'register-requests'], ['registers-allowed']]);
});
