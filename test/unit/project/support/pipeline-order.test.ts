import { expect, it } from 'vitest';
import { PipelineOrder } from '../../../torture/pipeline-order.js';

/** Each step swaps one key's value for its own number, and gets the given reply. */
function check(replies: readonly unknown[]): void {
  const order = new PipelineOrder(['k']);
  for (const [i, reply] of replies.entries())
    order.check({ number: i + 1, commands: [], reads: ['k'], writes: ['k'] }, reply);
}

it('accepts writes in order, of which some are refused or uncertain', () => {
  check([null, '1', '-CLUSTERDOWN no', '2', '-UNKNOWNOUTCOME maybe', '5', '-UNKNOWNOUTCOME maybe', '6', '7']);
});

it.each([
  ['a write that overtakes', ['2', null]],
  ['a lost write', [null, '1', '1']],
  ['a refused write that is done', ['-CLUSTERDOWN no', '1']],
  ['an uncertain write that is done twice', ['-UNKNOWNOUTCOME maybe', '1', '1']],
  ['another error', [['-ERR syntax']]],
])('finds %s', (_, replies) => {
  expect(() => check(replies)).toThrow(/^step /);
});
