/** `loadmodule` and the settings of well-known modules: accepted, without effect. */

import { anyWords } from '../../types/accepted.js';
import { wordLines } from '../../types/word-lines.js';
import { accepted, type Option, onlyDefault } from '../option.js';

/** File names of the modules bundled with Redis 8 and Valkey, which only add data types and search. */
const DATA_MODULE = /^(redisbloom|redisearch|rejson|redistimeseries|(lib)?(valkey[_-]?)?(bloom|search|json))\.so$/;

/**
 * A data module is safe to ignore: its commands are built in, or just fail. Any other module may control access, so it
 * is refused.
 */
export const MODULES = {
  loadmodule: accepted(
    wordLines({
      kind: 'modules',
      placeholder: '<path ...>',
      expects: 'a path and arguments',
      words: [1, Number.POSITIVE_INFINITY],
    }),
    [],
    {
      fixed: true,
      hidden: true,
      unlisted: true,
      refuse: (lines) =>
        lines.every(([path = '']) => DATA_MODULE.test(path.slice(path.lastIndexOf('/') + 1)))
          ? undefined
          : 'modules are not supported',
    },
  ),
};

/** `search-workers`, `bf-initial-size`, `json.max-depth`. */
const SETTING = /^((search|ts|bf|cf)-|(search|json|bf|bloom|ts)\.)[\w-]+$/;

/** The settings that change a result, with their defaults. The others tune threads, memory or missing types. */
const FIXED: Readonly<Record<string, readonly [value: string, remedy: string]>> = {
  'bf-error-rate': ['0.01', 'create filters with BF.RESERVE'],
  'bf-initial-size': ['100', 'create filters with BF.RESERVE'],
  'bf-expansion-factor': ['2', 'create filters with BF.RESERVE'],
  'bf.bloom-fp-rate': ['0.01', 'create filters with BF.RESERVE'],
  'bf.bloom-capacity': ['100', 'create filters with BF.RESERVE'],
  'bf.bloom-expansion': ['2', 'create filters with BF.RESERVE'],
  'search-default-dialect': ['1', 'give DIALECT in each search'],
  'search-min-prefix': ['2', 'remove the line'],
  'search-min-stem-len': ['4', 'remove the line'],
};

/** A placeholder option for a data module's setting, or undefined if `name` is not one. */
export function settingOfModule(name: string): Option<string> | undefined {
  if (!SETTING.test(name)) return undefined;
  const traits = { fixed: true, hidden: true, unlisted: true };
  const [value, remedy] = FIXED[name] ?? [];
  if (value === undefined) return accepted(anyWords(), '', traits);
  return onlyDefault(anyWords(), value, `only ${value} is supported: ${remedy}`, traits);
}
