/** `loadmodule` and the settings of well-known modules: accepted, without effect. */

import { anyWords } from '../../types/accepted.js';
import { wordLines } from '../../types/word-lines.js';
import { accepted, type Option } from '../option.js';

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

/** A placeholder option for a data module's setting, or undefined if `name` is not one. */
export function settingOfModule(name: string): Option<string> | undefined {
  return SETTING.test(name) ? accepted(anyWords(), '', { fixed: true, hidden: true, unlisted: true }) : undefined;
}
