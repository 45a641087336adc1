/** SORT's BY and GET can read any key. As in Redis, they need a selector that allows SORT and may read every key. */

import { isWord, type Word } from '../../commands/find-keys.js';
import { ACCESS_READ } from '../../engine/layout/rights.js';
import type { Steps } from '../scheduling/slices.js';
import type { Selector } from './selector.js';

const OPTIONS_PER_STEP = 256;
const STAR = 0x2a;

export function readsEveryKey(selector: Selector): boolean {
  return selector.allKeys || ((selector.keys.get('*') ?? 0) & ACCESS_READ) !== 0;
}

/** The first option of the request that needs that permission. */
export function* optionWithPattern(args: readonly Word[]): Steps<'BY' | 'GET' | undefined> {
  for (let at = 1, options = 1; at + 1 < args.length; at++, options++) {
    const [word, operand] = [args[at], args[at + 1] as Word];
    if (isWord(word, 'get')) return 'GET';
    if (isWord(word, 'by') && (typeof operand === 'string' ? operand.includes('*') : operand.includes(STAR)))
      return 'BY';
    if (isWord(word, 'by') || isWord(word, 'store')) at++;
    if (options % OPTIONS_PER_STEP === 0) yield;
  }
  return undefined;
}
