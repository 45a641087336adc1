/** The tables that have an entry for each command or text must not run into each other. */
import { expect, it } from 'vitest';
import { TEXTS } from '../../../src/config/commands/texts.js';
import { COMMAND_ENTRY, COMMAND_MAX } from '../../../src/engine/layout/command.js';
import { COMMANDS_SIZE, STATS_SIZE } from '../../../src/engine/layout/memory.js';
import { RIGHTS_BITS } from '../../../src/engine/layout/rights.js';
import * as stats from '../../../src/engine/layout/stats.js';

/** Of the table of names (engine/wire/commands.ts). */
const LOOKUP_BYTES = 4096;

it('has room for the highest command number', () => {
  expect(Object.keys(TEXTS).length).toBeLessThanOrEqual(stats.STAT_TEXTS_MAX);
  expect(stats.STAT_ERRORS_BY_TEXT + 8 * stats.STAT_TEXTS_MAX).toBeLessThanOrEqual(stats.STAT_CALLS);
  expect(stats.STAT_CALLS + COMMAND_MAX * stats.STAT_CALLS_ENTRY).toBeLessThanOrEqual(stats.STAT_SAMPLES);
  expect(stats.STAT_SAMPLES + COMMAND_MAX * stats.STAT_SAMPLE_ENTRY).toBeLessThanOrEqual(STATS_SIZE);
  expect(LOOKUP_BYTES + COMMAND_MAX * COMMAND_ENTRY).toBeLessThanOrEqual(COMMANDS_SIZE);
  expect(8 * RIGHTS_BITS).toBe(COMMAND_MAX);
});
