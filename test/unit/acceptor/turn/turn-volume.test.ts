/** A turn's size is estimated from recent reply sizes. */
import { expect, test } from 'vitest';
import { TurnVolume } from '../../../../src/acceptor/turn/turn-volume.js';

const KIB = 1024;

test('a turn is long if replies are due and recent ones were large', () => {
  const volume = new TurnVolume();
  volume.noteDue(16);
  expect(volume.isLong(0)).toBe(false);
  volume.begin();
  for (let turn = 0; turn < 20; turn++) {
    volume.noteReplies(16, 16 * 16 * KIB);
    volume.end();
  }
  volume.noteDue(7);
  expect(volume.isLong(0)).toBe(false);
  volume.noteDue(2);
  expect(volume.isLong(0)).toBe(true);
  volume.begin();
  for (let turn = 0; turn < 60; turn++) {
    volume.noteReplies(16, 80);
    volume.end();
  }
  volume.noteDue(1000);
  expect(volume.isLong(0)).toBe(false);
});
