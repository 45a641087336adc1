import { expect, it } from 'vitest';
import { Comparison } from '../../../../src/consensus/compaction/comparison.js';
import { UNFOUND_KEYS } from '../../../../src/rings/messages/consensus.js';

function compared(own: string, other?: string): { alarms: number; comparison: Comparison } {
  const found = { alarms: 0 };
  const comparison = new Comparison(1000, () => {
    found.alarms++;
  });
  comparison.noteOwn(7, own);
  if (other !== undefined) comparison.noteOther('b', 7, other);
  return { ...found, comparison };
}

it('accepts equal digests and reports different ones', () => {
  const { comparison, alarms } = compared('0123', '0123');
  expect([comparison.agreedIndex, comparison.mismatches, alarms]).toEqual([7, 0, 0]);
  const differing = compared('0123', '0124');
  expect([differing.comparison.agreedIndex, differing.comparison.mismatches, differing.alarms]).toEqual([0, 1, 1]);
});

it('counts unreachable keys as a mismatch, even if both nodes have them or there is no peer', () => {
  const { comparison, alarms } = compared(UNFOUND_KEYS, UNFOUND_KEYS);
  expect([comparison.agreedIndex, comparison.mismatches, alarms]).toEqual([0, 2, 1]);
  const alone = compared(UNFOUND_KEYS).comparison;
  expect([alone.mismatches, alone.lastText]).toEqual([1, 'index=7,own=keys not found']);
  expect(compared('0123', UNFOUND_KEYS).comparison.mismatches).toBe(1);
});
