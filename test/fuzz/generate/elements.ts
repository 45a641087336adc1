/** Keys, names and counts for the commands of types with elements. */
import type { Arg } from '../../support/resp.js';
import { typeOf, type ValueType } from '../model/index.js';
import type { Tools } from './command.js';

/** More than any value has. */
export const ALL_ELEMENTS = 1_000_000;
/** Around the limits of the compact encodings, of the packed form and of a node. */
const NAME_LENGTHS = [64, 65, 126, 127, 300, 16_380, 17_000];

/** Mostly a key of this type, else a missing one or one of another type. */
export function keyOf({ random, values, model }: Tools, type: ValueType): string {
  const keys = Array.from({ length: random.pick([1, 4, 20, 20]) }, () => values.key());
  const typed = keys.find((key) => typeOf(model.peek(key)) === type);
  return typed ?? keys.find((key) => model.peek(key) === undefined) ?? values.key();
}

function nameOf(number: number): string {
  if (number % 150 === 29) return `${number}`.padStart(NAME_LENGTHS[number % NAME_LENGTHS.length] as number, 'n');
  if (number === 7) return '';
  return number % 2 === 0 ? `${number - 4}` : `n\xff${number}`;
}

/** Fields or members: all that the key has, some of them, or any. They may repeat. */
export function namesFor({ random, values, model }: Tools, key: string, count = values.elementCount()): string[] {
  const stored = random.chance(0.4) ? model.peek(key)?.dict?.elements : undefined;
  if (stored !== undefined) {
    const names = [...stored.keys()];
    // Many repeats of a long value would make a reply of gigabytes.
    const length = Math.min(count, 2 * names.length);
    return count > 1 && random.chance(0.3) ? names : Array.from({ length }, () => random.pick(names));
  }
  const range = random.pick([6, 40, 1200]) + count;
  // A step of 2 gives only integers.
  const step = random.pick([1, 2]);
  return Array.from({ length: count }, () => nameOf(step * random.below(range)));
}

/** Generates one of `commands` with a key of this type, followed by `rest`. */
export function keyed(
  type: ValueType,
  commands: readonly string[],
  rest: (tools: Tools, key: string) => readonly Arg[] = () => [],
): (tools: Tools) => Arg[] {
  return (tools) => {
    const key = keyOf(tools, type);
    return [tools.values.word(commands), key, ...rest(tools, key)];
  };
}

export function oneName(tools: Tools, key: string): string[] {
  return namesFor(tools, key, 1);
}

/** The count of HRANDFIELD or SRANDMEMBER. A negative one is small, since it may repeat a long value. */
export function sampleCount({ random, values }: Tools): number {
  return random.chance(0.3) ? -random.between(1, 20) : values.elementCount() - 1;
}
