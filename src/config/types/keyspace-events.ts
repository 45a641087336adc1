/** The value type of `notify-keyspace-events`. */
import { type OptionType, oneWord, ParseFailure } from './type.js';

/** Classes of events that `A` stands for, in the order in which they are shown. */
const ALL = 'g$lshzxetda';
/** Letters not covered by `A`, shown last: new, overwritten and retyped keys, key misses, and the channels. */
const OTHERS = 'nocKEmSTIV';
const LETTERS = 'Ag$lshzxeKEtmdnocaSTIV';

export function keyspaceEvents(): OptionType<string> {
  return oneWord({
    kind: 'keyspace-events',
    placeholder: '<classes>',
    expects: `letters out of '${LETTERS}'`,
    read: readEvents,
    format: (value) => value,
  });
}

/** Normalises the letters to Redis's order, using `A` where possible. */
function readEvents(letters: string): string | ParseFailure {
  if ([...letters].some((letter) => !LETTERS.includes(letter))) {
    return new ParseFailure(`Invalid event class character. Use '${LETTERS}'.`);
  }
  const chosen = new Set(letters.replace('A', () => ALL));
  const shown = (classes: string) => [...classes].filter((letter) => chosen.has(letter)).join('');
  // `a` has no events here, so `A` may stand for a choice without it.
  return (`${shown(ALL)}a`.startsWith(ALL) ? 'A' : shown(ALL)) + shown(OTHERS);
}
