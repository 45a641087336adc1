/** A short torture run with a fixed seed. Use `npm run torture` for longer runs. */
import { expect, it } from 'vitest';
import { torture } from '../../torture/torture.js';

const SEED = 20261121;

it('some rounds of faults lose nothing and stay linearizable', { timeout: 180_000 }, async () => {
  const said: string[] = [];
  const result = await torture({
    seed: SEED,
    rounds: 2,
    forMs: Number.POSITIVE_INFINITY,
    nodes: 3,
    clients: 5,
    faultMs: 1500,
    say: (line) => said.push(line),
  }).catch((error: Error) => {
    throw new Error(`${said.join('\n')}\n${error.message}`);
  });
  expect(result).toMatchObject({ rounds: 2, undecided: 0 });
  expect(result.faults).toBeGreaterThan(0);
  expect(result.known).toBeGreaterThan(0);
});
