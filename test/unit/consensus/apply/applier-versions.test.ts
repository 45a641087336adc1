/** Entries from older versions are applied. Those from newer versions are refused before they run. */
import { describe, expect, it } from 'vitest';
import { Applier } from '../../../../src/consensus/apply/applier.js';
import { Origins } from '../../../../src/consensus/apply/origins.js';
import { ENTRY_HEADER, LOG_LOCAL, writeEntryHead } from '../../../../src/message/log-entry.js';
import { ENTRY_COMMANDS, type Entry } from '../../../../src/raft/entry.js';

/** The number of commands that the version under test knows. */
const COMMANDS = 100;

function applier(made: number[]): Applier {
  return new Applier({
    shards: [],
    commands: COMMANDS,
    origins: new Origins(),
    isOwn: () => false,
    ownApplied: () => false,
    local: ({ index }) => made.push(index),
    genesis: () => {},
    compare: () => {},
    applied: () => {},
  });
}

function entry(index: number, commands: number): Entry {
  const data = new Uint8Array(ENTRY_HEADER);
  writeEntryHead(data, { kind: LOG_LOCAL, commands, timeMs: 1, sequence: index, boot: 1n, origin: 'a' });
  return { index, term: 1, kind: ENTRY_COMMANDS, data };
}

describe('a log that another version has written', () => {
  it('is applied if that version had fewer commands', () => {
    const made: number[] = [];
    const one = applier(made);
    one.add([entry(1, COMMANDS - 20)]);
    one.step();
    expect(made).toEqual([1]);
  });

  it('is refused if that version had more commands', () => {
    const made: number[] = [];
    const one = applier(made);
    one.add([entry(1, COMMANDS + 1)]);
    expect(() => one.step()).toThrow('entry 1 of the log was written by a later version');
    expect(made).toEqual([]);
  });
});
