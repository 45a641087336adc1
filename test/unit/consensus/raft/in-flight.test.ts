import { expect, it } from 'vitest';
import { InFlight } from '../../../../src/consensus/raft/in-flight.js';
import { Random } from '../../../support/random.js';

it('counts batches and bytes as a plain list does', () => {
  const random = new Random(1);
  const inFlight = new InFlight();
  let model: { last: number; bytes: number }[] = [];
  let last = 0;
  for (let i = 0; i < 5000; i++) {
    if (random.chance(0.6)) {
      last += random.below(3);
      const bytes = random.below(100);
      inFlight.add(last, bytes);
      model.push({ last, bytes });
    } else {
      const index = last - random.below(10);
      inFlight.release(index);
      model = model.filter((item) => item.last > index);
    }
    expect(inFlight.count).toBe(model.length);
    expect(inFlight.bytes).toBe(model.reduce((sum, item) => sum + item.bytes, 0));
  }
  inFlight.clear();
  expect([inFlight.count, inFlight.bytes]).toEqual([0, 0]);
});
