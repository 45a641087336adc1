/** Parses the values of the options on the command line. */
import { systemErrorText } from '../../../config/error.js';
import { plainText } from '../../../config/text/text-file.js';
import { UsageError } from '../../shared/usage-error.js';
import type { GivenOption } from './command-line.js';
import type { LoadEnvironment } from './environment.js';

/** The values by option key. `T` is the type derived from the option table. */
export function valuesOf<T>(given: readonly GivenOption[]): T {
  const values: Record<string, unknown> = {};
  for (const one of given) values[one.key] = readOption(one, values[one.key]);
  return values as T;
}

function readOption({ option, name, text }: GivenOption, before: unknown): unknown {
  try {
    return option.read(text, before);
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    const shown = option.secret ? '...' : text;
    throw new UsageError(`invalid value '${shown}' for --${name}: ${error.message}`, { cause: error });
  }
}

/** Rejects mutually exclusive options. Each entry is an option's key and its name for the message. */
export function refuseTogether(values: object, ...names: readonly (readonly [key: string, name: string])[]): void {
  const [first, second] = names.filter(([key]) => (values as Record<string, unknown>)[key] !== undefined);
  if (first !== undefined && second !== undefined) {
    throw new UsageError(`${first[1]} and ${second[1]} exclude each other: give one of them`);
  }
}

/** The text of a file that an option names. */
export function readFileOf(
  path: string,
  option: string,
  { readFile }: Pick<LoadEnvironment, 'readFile'>,
  textIn = plainText,
): string {
  try {
    return textIn(readFile(path));
  } catch (error) {
    throw new UsageError(`can't open '${path}' of ${option}: ${systemErrorText(error)}`, { cause: error });
  }
}
