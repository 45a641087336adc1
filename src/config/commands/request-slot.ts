/** The slot of a request or a transaction, by the rules of Redis Cluster. */
import { slotOf, slotOfText } from '../../base/slots.js';
import { eachKey, type Word } from './find-keys.js';
import type { Command } from './table.js';

export const NO_SLOT = -1;
export const SEVERAL_SLOTS = -2;

export function commonSlot(one: number, other: number): number {
  if (one === NO_SLOT) return other;
  return other === NO_SLOT || other === one ? one : SEVERAL_SLOTS;
}

/** Shard channels count as keys. Strings have one byte per character. */
export function slotOfRequest(command: Command, args: readonly Word[]): number {
  let slot = NO_SLOT;
  for (const { key } of eachKey(command, args))
    slot = commonSlot(slot, typeof key === 'string' ? slotOfText(key) : slotOf(key));
  return slot;
}
