import { expect, it } from 'vitest';
import { argumentsOf } from '../../../src/cli/command-arguments.js';

it.each([
  [['load'], []],
  [
    ['load', 'redis://h', '--port', '1', '-h', 'x'],
    ['redis://h', '--port', '1', '-h', 'x'],
  ],
  [['load', '--help'], ['--help']],
  [['help', 'load'], ['--help']],
  [
    ['help', 'load', 'sweep'],
    ['sweep', '--help'],
  ],
])('%j passes its arguments through', (args, passed) => {
  expect(argumentsOf('load', args)).toEqual(passed);
});

it.each([[[]], [['serve', 'load']], [['help']], [['redis.conf', 'load']]])('%j does not select load', (args) => {
  expect(argumentsOf('load', args)).toBeUndefined();
});
