/** The value type of `save`. */
import { manyWords, type OptionType, ParseFailure } from './type.js';

export type SavePoints = readonly (readonly [seconds: number, changes: number])[];

/** Lines accumulate; an empty string clears all save points. */
export function savePoints(): OptionType<SavePoints> {
  const join = (value: SavePoints) => value.map((point) => point.join(' '));
  return manyWords<SavePoints>({
    kind: 'save-points',
    placeholder: '<seconds changes>',
    expects: 'pairs of seconds and changes, or an empty text',
    read: readSavePoints,
    addsUp: true,
    combine: (current, parsed, again) => (again && parsed.length > 0 ? [...current, ...parsed] : parsed),
    format: (value) => join(value).join(' '),
    lines: (value) => (value.length > 0 ? join(value) : ['""']),
  });
}

function readSavePoints(words: readonly string[]): SavePoints | ParseFailure {
  if (words.length === 1 && words[0] === '') return [];
  const numbers = words.map((word) => (/^\d+$/.test(word) ? Number(word) : Number.NaN));
  const points: [number, number][] = [];
  for (let i = 0; i < numbers.length; i += 2) {
    const [seconds = Number.NaN, changes = Number.NaN] = numbers.slice(i, i + 2);
    if (!(seconds >= 1 && changes >= 0)) return new ParseFailure('Invalid save parameters');
    points.push([seconds, changes]);
  }
  return points;
}
