/** The value type for a list of percentiles, such as `50 99 99.9`. */
import { manyWords, type OptionType, ParseFailure, replace } from './type.js';

export function percentiles(): OptionType<readonly number[]> {
  return manyWords<readonly number[]>({
    kind: 'percentiles',
    placeholder: '<numbers>',
    expects: 'numbers between 0 and 100',
    read: readPercentiles,
    combine: replace,
    format: (value) => value.map((percentile) => String(Number(percentile.toFixed(6)))).join(' '),
  });
}

function readPercentiles(words: readonly string[]): readonly number[] | ParseFailure {
  if (words.length === 1 && words[0] === '') return [];
  const numbers: number[] = [];
  for (const word of words) {
    const number = word.trim() === word && word !== '' ? Number(word) : Number.NaN;
    if (Number.isNaN(number)) return new ParseFailure('Invalid latency-tracking-info-percentiles parameters');
    if (number < 0 || number > 100) {
      return new ParseFailure('latency-tracking-info-percentiles parameters should sit between [0.0,100.0]');
    }
    numbers.push(number);
  }
  return numbers;
}
