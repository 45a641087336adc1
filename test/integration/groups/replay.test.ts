/** The entries of a move, replayed by a node that has since changed its number of shards. */
import { afterAll, expect, it } from 'vitest';
import { ask, Groups, tagIn } from '../../support/groups.js';
import { waitFor } from '../../support/wait.js';

let all: Groups;
afterAll(() => all?.end());

it('gives the same data, also after the bins have moved back', async () => {
  all = await Groups.start(2, { isUnspread: true, options: { shards: 2, 'enable-debug-command': 'yes' } });
  const [first, second] = await Promise.all([all.leader(0), all.leader(1)]);
  const many = Array.from({ length: 3000 }, (_, i) => `member:${i}`);
  for (const tag of [1, 2, 3].map(tagIn)) {
    await ask(first, 'MSET', ...many.map((member) => `${tag}${member}`));
    await ask(first, 'SADD', `${tag}set`, ...many);
    await ask(first, 'SET', `${tag}long`, many.join().repeat(10));
  }
  const before = await ask(first, 'DEBUG', 'DIGEST');
  await all.move(0, 1, [1, 2, 3]);
  expect(await ask(second, 'DEBUG', 'DIGEST')).toBe(before);
  await all.move(1, 0, [2]);
  for (const node of [first, second]) {
    const digest = await ask(node, 'DEBUG', 'DIGEST');
    await node.kill();
    node.override({ shards: 3 });
    node.start();
    await node.ready();
    await waitFor(async () => String(await ask(node, 'INFO', 'persistence')).includes('\nloading:0'));
    expect(await ask(node, 'DEBUG', 'DIGEST')).toBe(digest);
  }
});
