/**
 * Entry point of `ringshard load`: parses the arguments (options/parse.ts) and executes them (execute.ts). Exit codes:
 * 0 success, 1 run failed, 2 usage error, 99 objective missed, 130 Ctrl-C.
 */
import { randomInt } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { textOfBytes } from '../../config/text/byte-text.js';
import { exactEnvironment } from '../../config/text/exact-words.js';
import { EXIT_USAGE, execute } from './execute.js';
import type { LoadEnvironment } from './options/environment.js';
import { parseLoad } from './options/parse.js';

/** `args` are the arguments after `load`. */
export async function runLoad(args: readonly string[]): Promise<number> {
  const request = parseLoad(args, thisEnvironment());
  if (request.kind === 'help') {
    process.stdout.write(request.text);
    return 0;
  }
  if (request.kind === 'error') {
    process.stderr.write(`${request.message}\n`);
    return EXIT_USAGE;
  }
  return await execute(request);
}

function thisEnvironment(): LoadEnvironment {
  return {
    variables: exactEnvironment(process.env),
    readFile: (path) => textOfBytes(readFileSync(path)),
    cores: availableParallelism(),
    randomSeed: () => randomInt(2 ** 32),
  };
}
