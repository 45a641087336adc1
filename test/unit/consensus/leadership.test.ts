import { expect, it } from 'vitest';
import { Leadership } from '../../../src/consensus/leadership.js';
import type { FromConsensus } from '../../../src/rings/messages/consensus.js';

let now = 0;

function begin(): { leadership: Leadership; lines: string[] } {
  const lines: string[] = [];
  const post = (message: FromConsensus) => {
    if (message.type === 'log') lines.push(`${message.message} ${JSON.stringify(message.fields)}`);
  };
  return { leadership: new Leadership('a', post, () => now), lines };
}

it('logs each leader change once, and counts those after the first leader', () => {
  const { leadership, lines } = begin();
  const seen = [
    { term: 1, leader: '' },
    { term: 1, leader: 'b' },
    { term: 1, leader: 'b' },
    { term: 2, leader: '' },
    { term: 3, leader: '' },
    { term: 3, leader: 'a' },
    { term: 4, leader: 'c' },
    { term: 4, leader: '' },
    { term: 4, leader: 'c' },
  ];
  expect(seen.map((now) => leadership.review(now))).toEqual([true, true, false, true, true, true, true, true, true]);
  expect(leadership).toMatchObject({ leader: 'c', elections: 2 });
  expect(lines).toEqual([
    'node b leads {"term":1}',
    'node b leads no more, and nobody does yet {"term":2}',
    'this node (a) leads {"term":3}',
    'node c leads {"term":4}',
    'node c leads no more, and nobody does yet {"term":4}',
    'node c leads still {"term":4}',
  ]);
});

it('rate-limits its lines during repeated elections, then logs the final leader', () => {
  const { leadership, lines } = begin();
  for (let term = 1; term <= 100; term++, now += 100) {
    leadership.review({ term, leader: '' });
    leadership.review({ term, leader: term % 2 === 0 ? 'a' : 'b' });
  }
  expect(lines).toHaveLength(10);
  now += 60_000;
  const last = { term: 100, leader: 'a' };
  for (let i = 0; i < 3; i++) leadership.review(last);
  expect(lines.slice(10)).toEqual([
    'this node (a) leads, after more changes than the log has lines for {"term":100,"untold":189,"action":"look for a node that is short of CPU, or has a slow disk or network"}',
  ]);
  leadership.review({ term: 101, leader: 'b' });
  expect(lines.at(-1)).toBe('node b leads {"term":101}');
});
