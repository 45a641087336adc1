/** For how many turns an entry of scripts stays open. */
import { expect, it } from 'vitest';
import { Linger } from '../../../../../src/coordinator/transactions/logged/linger.js';

it.each([
  { what: 'a lone script', inFlight: 0, perTurn: 0, turnMs: 0, turns: 0 },
  { what: 'a script behind others, if no more come', inFlight: 5, perTurn: 0, turnMs: 0, turns: 8 },
  { what: 'a steady stream', inFlight: 5, perTurn: 1, turnMs: 1 / 32, turns: 31 },
  { what: 'scripts on a server with long turns', inFlight: 5, perTurn: 1, turnMs: 1, turns: 0 },
])('$what: $turns', ({ inFlight, perTurn, turnMs, turns }) => {
  const linger = new Linger(100);
  let waited = 0;
  for (let units = 1; waited < 100 && linger.goesOn(units, inFlight + units, 100 + (waited + 1) * turnMs); waited++)
    units += perTurn;
  expect(waited).toBe(turns);
});
