/** Reads a script's optional first line, such as `#!lua flags=no-writes,allow-oom`. */
import { splitWords } from '../../config/text/words.js';
import { Failure } from '../../message/value.js';
import { FLAGS_BY_NAME, UNDECLARED } from '../runner/flags.js';

const LINE_MAX = 4096;
const FLAGS = 'flags=';

export function flagsOfScript(source: string): number | Failure {
  if (!source.startsWith('#!')) return UNDECLARED;
  const end = source.slice(0, LINE_MAX).indexOf('\n');
  if (end < 0) return new Failure('ERR Invalid script shebang');
  const [engine, ...options] = splitWords(source.slice(0, end)) ?? [];
  if (engine === undefined) return new Failure('ERR Invalid engine in script shebang');
  if (engine !== '#!lua') return new Failure(`ERR Unexpected engine in script shebang: ${engine}`);
  let flags = 0;
  for (const option of options) {
    if (!option.startsWith(FLAGS)) return new Failure(`ERR Unknown lua shebang option: ${option}`);
    for (const name of option === FLAGS ? [] : option.slice(FLAGS.length).split(',')) {
      const flag = FLAGS_BY_NAME.get(name);
      if (flag === undefined) return new Failure(`ERR Unexpected flag in script shebang: ${name}`);
      flags |= flag;
    }
  }
  return flags;
}
