/** The command line of `ringshard run`. */
import { expect, it } from 'vitest';
import { parseRunArguments } from '../../../src/cli/run-with-server/arguments.js';

it.each([
  ['-- next dev --help', {}, 'next dev --help'],
  ['npm test -- --port 1', {}, 'npm test -- --port 1'],
  ['--maxmemory-policy=allkeys-lru --port 7000 -- a -- b', { maxmemoryPolicy: 'allkeys-lru', port: '7000' }, 'a -- b'],
  ['--dir data -- a', { dir: 'data', save: '10 1' }, 'a'],
  ['--dir data --save 60 5 -- a', { dir: 'data', save: '"60" "5"' }, 'a'],
  ['--dir data --appendonly yes -- a', { dir: 'data', appendonly: 'yes' }, 'a'],
])('ringshard run %s', (line, options, command) => {
  expect(parseRunArguments(line.split(' '))).toEqual({ options, command: command.split(' ') });
});

it('asks for help', () => expect(parseRunArguments(['--help'])).toBe('help'));

it.each([
  ['--', 'give a command after --'],
  ['--dir data next dev', 'give a command after --'],
  ['--prot 1 -- a', "unknown option '--prot' (did you mean --port?)"],
  ['-p 1 -- a', "unknown option '-p' (did you mean --port?)"],
  ['--port 1 --port 2 -- a', '--port is given twice'],
  ['--dir -- a', '--dir takes one value'],
  ['--dir my data -- a', '--dir takes one value'],
])('refuses %s', (line, message) => expect(() => parseRunArguments(line.split(' '))).toThrow(message));
