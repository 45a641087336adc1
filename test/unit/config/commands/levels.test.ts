/** Pins the commands of each feature level. Nodes of different releases rely on a level meaning the same to both. */
import { createHash } from 'node:crypto';
import { expect, it } from 'vitest';
import { lastCommandOf, levelOfCommand, NEWEST_LEVEL } from '../../../../src/config/commands/levels.js';
import { NUMBERED } from '../../../../src/config/commands/numbers.js';
import { commandId } from '../../../../src/config/commands/table.js';

/** Never edit the row of a released level: its nodes would be sent commands that they can't run. */
const LEVELS = [
  { level: 1, last: '_go', digest: '56f61a3e3466a7e2' },
  { level: 2, last: '_edit', digest: '2d5bcef5eb862941' },
  { level: 3, last: 'xinfo|consumers', digest: '88ebdb9506807736' },
  { level: 4, last: 'xinfo|consumers', digest: '88ebdb9506807736' },
  { level: 5, last: '_weigh', digest: '0fd44d7383e40f00' },
  { level: 6, last: '_weigh', digest: '0fd44d7383e40f00' },
  { level: 7, last: '_weigh', digest: '0fd44d7383e40f00' },
  { level: 8, last: 'json.debug|memory', digest: '14ae75b06f93e0fc' },
  { level: 9, last: 'ft.info', digest: '0c8c0595992903db' },
  { level: 10, last: 'ft.info', digest: '0c8c0595992903db' },
  { level: 11, last: 'ft.info', digest: '0c8c0595992903db' },
];

it('a released level keeps its commands: open a new level for new ones (docs/contribute/adding-a-command.md)', () => {
  const levels = Array.from({ length: NEWEST_LEVEL }, (_, i) => {
    const names = NUMBERED.slice(0, lastCommandOf(i + 1));
    const digest = createHash('sha256').update(names.join(' ')).digest('hex').slice(0, 16);
    return { level: i + 1, last: names.at(-1), digest };
  });
  expect(levels).toEqual(LEVELS);
});

it.each([9, 10])('level %i is released, and ends with command number 326', (level) => {
  expect([lastCommandOf(level), commandId('ft.info')]).toEqual([326, 326]);
});

// A command behind the newest level would pass for an acceptor's, which runs at every level.
it('every numbered command has a level: open a new level for new ones (docs/contribute/adding-a-command.md)', () => {
  expect(NUMBERED.slice(lastCommandOf(NEWEST_LEVEL))).toEqual([]);
});

it('a level ends with its last command, and acceptor commands need none', () => {
  const ids = [1, commandId('_go'), commandId('_go') + 1, commandId('xadd'), commandId('info')];
  expect(ids.map(levelOfCommand)).toEqual([1, 1, 2, 3, 1]);
});
