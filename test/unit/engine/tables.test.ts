/** The command table in an engine's memory. */
import { expect, it } from 'vitest';
import { COMMANDS, COMMANDS_SIZE } from '../../../src/engine/layout/memory.js';
import { writeTables } from '../../../src/shards/wasm/tables.js';
import { Stack } from '../../support/stack.js';

it('does not fill up when it is written again, as it is each time the log is turned on', () => {
  expect.hasAssertions();
  for (const engine of new Stack().shards) {
    const table = () => Buffer.from(engine.bytes.slice(COMMANDS, COMMANDS + COMMANDS_SIZE));
    const before = table();
    writeTables(engine);
    expect(table().equals(before)).toBe(true);
  }
});
