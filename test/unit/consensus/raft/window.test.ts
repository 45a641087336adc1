import { expect, it } from 'vitest';
import { Window } from '../../../../src/consensus/raft/window.js';
import { Random } from '../../../support/random.js';

it('counts batches and bytes as a plain list does', () => {
  const random = new Random(1);
  const window = new Window();
  let model: { last: number; bytes: number }[] = [];
  let last = 0;
  for (let i = 0; i < 5000; i++) {
    if (random.chance(0.6)) {
      last += random.below(3);
      const bytes = random.below(100);
      window.add(last, bytes);
      model.push({ last, bytes });
    } else {
      const index = last - random.below(10);
      window.release(index);
      model = model.filter((item) => item.last > index);
    }
    expect(window.count).toBe(model.length);
    expect(window.bytes).toBe(model.reduce((sum, item) => sum + item.bytes, 0));
  }
  window.clear();
  expect([window.count, window.bytes]).toEqual([0, 0]);
});
