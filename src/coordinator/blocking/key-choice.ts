/**
 * With a log, a pop is proposed before it is known what it will find. These functions foresee that, from the keys'
 * values and the pops that are in flight. The call's shards must be locked.
 */

import { nameOf } from '../../acceptor/clients/tracking/tracking.js';
import { isWord } from '../../config/commands/find-keys.js';
import { HASHES_PER_STEP, WAITS_FOR_STREAM } from '../../engine/layout/wait.js';
import type { Call, Place } from './call.js';

/** A new call's first key with a value that is not owed to earlier waiters. Others with values count as missed. */
export function placeOfNewcomer(call: Call): Place | undefined {
  let chosen: Place | undefined;
  for (let place = call.places; place !== undefined; place = place.sibling) {
    const type = place.key.typeIn(call.database);
    if (type === 0) continue;
    const isFree = type !== call.type || place.key.cursor === undefined;
    const passed = isFree ? chosen : place;
    if (isFree) chosen = place;
    if (passed === undefined) continue;
    call.isOwedAttempt = true;
    call.miss(passed.key);
  }
  return chosen;
}

/** Whether a new call's pop cannot take what an earlier waiter is owed, whatever its keys hold. */
export function mayPopBlindly(call: Call): boolean {
  for (let place = call.places; place !== undefined; place = place.sibling) {
    const earlier = place.previous?.call;
    if (earlier === undefined) place.key.mayBeFed = false;
    else if (earlier !== call && (!earlier.popsBlindly || earlier.isBlocked || place.key.mayBeFed)) return false;
  }
  return true;
}

/** A woken call takes from its first key with an element to spare, whichever key has woken it. */
export function placeOfWoken(woken: Place): Place {
  const { call } = woken;
  if (call.type === WAITS_FOR_STREAM || call.keyCount > HASHES_PER_STEP) return woken;
  let chosen = woken;
  for (let place = woken.sibling; place !== undefined; place = place.sibling) {
    const { key } = place;
    const type = place.triedAfter < key.lastSignal ? key.typeIn(call.database) : 0;
    if (type !== 0 && (type !== call.type || key.writes < key.elementsIn(call.database))) chosen = place;
  }
  if (chosen !== woken) call.miss(woken.key);
  return chosen;
}

/** Whether a call has several keys, and a move in flight may yet fill one, or fail to empty it. */
export function dependsOnMove(call: Call): boolean {
  if (call.places?.sibling === undefined || call.keyCount > HASHES_PER_STEP) return false;
  for (let place: Place | undefined = call.places; place !== undefined; place = place.sibling) {
    if (place.key.moves !== 0) return true;
  }
  return false;
}

/** The most elements that a pop with these arguments takes. */
export function countOf({ command: { name } }: Call, args: readonly Uint8Array[]): number {
  const at = name === 'blmovem' ? 5 : name.endsWith('mpop') ? args.length - 2 : args.length;
  if (!isWord(args[at], 'count') && !isWord(args[at], 'exactly')) return 1;
  const count = Number.parseInt(nameOf(args[at + 1] ?? new Uint8Array(0)), 10);
  // The bound keeps sums exact.
  return count >= 1 ? Math.min(count, 2 ** 32) : 1;
}

/** The arguments, `key... timeout` or `timeout numkeys key... options`, with only the key of this place. */
export function withOneKey(args: readonly Uint8Array[], { call, index }: Place): readonly Uint8Array[] {
  const head = call.command.keys[0]?.counted ? [args[0] as Uint8Array, Buffer.from('1')] : [];
  return [...head, args[head.length + index] as Uint8Array, ...args.slice(head.length + call.keyCount)];
}
