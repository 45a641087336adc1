/**
 * The budget of work decides whether a logged write applies. For each group of writes, budget-level-8.txt has what the
 * engine of release 261ea48 did: a hash of the replies and the resulting records, and the least budget for each write.
 * A failure here means that stored logs would replay differently. Never edit those lines: use a feature level.
 */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { NEWEST_LEVEL } from '../../../../src/config/commands/levels.js';
import * as layout from '../../../../src/engine/layout/json.js';
import { inTinySteps } from '../../../support/json-slices.js';
import { bulkBytes } from '../../../support/resp.js';
import { Stack } from '../../../support/stack.js';
import { GROUPS, type Write } from './budget-writes.js';

const RELEASED = readFileSync(new URL('budget-level-8.txt', import.meta.url), 'utf8')
  .split('\n')
  .map((line) => line.split('\t'));

function stackAt(level: number, shards = 1): Stack {
  const stack = new Stack({ shards });
  for (const { exports } of stack.shards) exports.setLevel(level);
  return stack;
}

/** The reply to a write on a copy of the key `original`, and the digest of the records afterwards. */
async function outcome(stack: Stack, write: Write, budget: number): Promise<string> {
  await stack.askAll(['COPY', 'original', 'k', 'REPLACE'], ['DEL', 'other']);
  for (const { exports } of stack.shards) exports.setJsonWorkMax(budget);
  const reply = await stack.ask(...write.map((word) => Buffer.from(word)));
  for (const { exports } of stack.shards) exports.setJsonWorkMax(layout.JSON_WORK_MAX);
  return reply + (await stack.line('DEBUG DIGEST-VALUE k other'));
}

describe.each([
  { level: 8, shards: 1, isRestored: false, isStepped: false },
  { level: NEWEST_LEVEL, shards: 3, isRestored: true, isStepped: false },
  { level: 8, shards: 2, isRestored: true, isStepped: true },
])(
  'a write needs the released budget: level $level, $shards shards, tiny steps $isStepped',
  ({ level, shards, isRestored, isStepped }) => {
    const stack = stackAt(level, shards);
    if (isStepped) inTinySteps(stack);

    it.each(GROUPS.filter(({ lastLevel = level }) => level <= lastLevel))('$name', async (group) => {
      await stack.askAll(['HELLO', group.protocol ?? 2], ['JSON.SET', 'original', '$', Buffer.from(group.document)]);
      if (isRestored) {
        const payload = bulkBytes(Buffer.from(await stack.line('DUMP original'), 'latin1'));
        expect(await stack.ask('RESTORE', 'original', 0, payload, 'REPLACE')).toBe('+OK\r\n');
      }
      const unchanged = await stack.line('DEBUG DIGEST-VALUE original missing');
      const [, digest, ...budgets] = RELEASED.find(([name]) => name === group.name) ?? [];
      const hash = createHash('sha1');
      for (const [i, write] of group.writes.entries()) {
        const [budget, label] = [Number(budgets[i]), write.join(' ').slice(0, 100)];
        const applied = await outcome(stack, write, budget);
        expect(applied, label).not.toMatch(/would take too long/);
        hash.update(applied);
        if (budget === 0) continue;
        const refused = await outcome(stack, write, budget - 1);
        expect(refused, label).toMatch(/^-ERR .*would take too long/);
        expect(refused, label).toContain(unchanged);
      }
      expect(hash.digest('hex').slice(0, 12)).toBe(digest);
    });
  },
);

it('has the released limits', () => {
  expect({ ...layout }).toMatchObject({
    JSON_WORK_MAX: 400_000_000,
    JSON_SIZE_MAX: 16_777_216,
    JSON_DEPTH_MAX: 128,
    JSON_PATH_MAX: 8192,
    JSON_CALLS_MAX: 400,
    JSON_NESTING_MAX: 32,
    PATTERN_SIZE_MAX: 4096,
    PATTERN_DEPTH_MAX: 32,
    JSON_MATCHES_MAX: 1_048_576,
    JSON_REPLY_MAX: 67_108_864,
  });
});

it('charges the same for each number that the parser converts, from level 9 on', async () => {
  const [stack, text] = [stackAt(9), `[1e-7,1.50,0.${'3'.repeat(25)}]`];
  expect(await outcome(stack, ['JSON.SET', 'k', '$', text], text.length * 4 + 3 * 30)).toMatch(/^\+OK/);
  expect(await outcome(stack, ['JSON.SET', 'k', '$', text], text.length * 4 + 3 * 30 - 1)).toMatch(
    /would take too long/,
  );
});

it('stores 12 MB of small floats, which level 8 refuses', async () => {
  const text = JSON.stringify(Array.from({ length: 620_000 }, (_, i) => (i + 1) / 7e12));
  expect(await stackAt(8).ask('JSON.SET', 'k', '$', text)).toMatch(/would take too long/);
  const replies = await stackAt(9).askAll(['JSON.SET', 'k', '$', text], ['JSON.ARRLEN', 'k']);
  expect(replies).toEqual(['+OK\r\n', ':620000\r\n']);
});
