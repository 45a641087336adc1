import { expect, it } from 'vitest';
import { NEVER } from '../../../../support/linearizable/history.js';
import { checkQueue, type QueueFacts, type QueueOperation } from '../../../../support/linearizable/queue.js';

/** Operations in sequence: `+a` pushes, `-a` pops that element, `-` pops nothing. With `?` there is no reply. */
function historyOf(text: string): QueueOperation[] {
  return text.split(' ').map((word, i) => {
    const element = word.replace(/\W/g, '');
    const input = word.startsWith('+') ? ({ op: 'push', element } as const) : ({ op: 'pop' } as const);
    const call = { client: i, key: 'q', input, calledAt: 2 * i };
    if (word.endsWith('?')) return { ...call, returnedAt: NEVER };
    return { ...call, returnedAt: 2 * i + 1, output: input.op === 'pop' && element !== '' ? element : null };
  });
}

it.each<[string, QueueFacts]>([
  ['+a +b -a -b -', {}],
  ['+b +a -a -b -', { isSorted: true }],
  ['+a? +b? +c -c - -a -', {}],
  ['-? +a +b -b -', {}],
  ['+a? +b -? -? -', { taken: ['a', 'b'] }],
])('accepts %s', (text, facts) => {
  expect(checkQueue(historyOf(text), facts).outcome).toBe('linearizable');
});

it.each<[string, QueueFacts, string]>([
  ['+a +b -b -', {}, 'lost: a'],
  ['+a +b -? -', {}, 'lost: a b'],
  ['+a -? -', { taken: [] }, 'lost: a'],
  ['+a? -a -', { taken: [] }, 'lost: a'],
  ['+a -a -a -', {}, 'delivered twice: a'],
  ['+a -? -a -', { taken: ['a', 'a'] }, 'delivered twice: a'],
  ['-a -', {}, 'never pushed: a'],
  // The counts are right, so only the search finds these.
  ['+a +b -b -? -', {}, 'key q'],
  ['+a +b -b -a -', {}, 'key q'],
  ['+a - -a -', {}, 'key q'],
  ['+b +a -b -a -', { isSorted: true }, 'key q'],
])('rejects %s', (text, facts, reason) => {
  const result = checkQueue(historyOf(text), facts);
  expect(result).toMatchObject({ outcome: 'violation', explanation: expect.stringContaining(reason) });
});
