/** The value type of `notify-keyspace-events`. */
import { type OptionType, oneWord, ParseFailure } from './type.js';

/** Classes of events that `A` stands for, in the order in which they are shown. */
const ALL = 'g$lshzxetd';
/** Letters not covered by `A`, shown last: new keys, the two channel kinds, and key misses. */
const OTHERS = 'nKEm';

export function keyspaceEvents(): OptionType<string> {
  return oneWord({
    kind: 'keyspace-events',
    placeholder: '<classes>',
    expects: "letters out of 'Ag$lshzxeKEtmdn'",
    read: readEvents,
    format: (value) => value,
  });
}

/** Normalises the letters to Redis's order, using `A` where possible. */
function readEvents(letters: string): string | ParseFailure {
  if (/[^Ag$lshzxeKEtmdn]/.test(letters)) {
    return new ParseFailure("Invalid event class character. Use 'Ag$lshzxeKEtmdn'.");
  }
  const chosen = new Set(letters.replace('A', () => ALL));
  const shown = (classes: string) => [...classes].filter((letter) => chosen.has(letter)).join('');
  return (shown(ALL) === ALL ? 'A' : shown(ALL)) + shown(OTHERS);
}
