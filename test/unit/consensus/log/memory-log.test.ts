import { expect, it } from 'vitest';
import { MemoryLog } from '../../../../src/consensus/log/memory-log.js';
import { ENTRY_COMMANDS, ENTRY_MEMBERSHIP, type Entry } from '../../../../src/consensus/raft/entry.js';
import { NO_MEMBERS } from '../../../../src/consensus/raft/membership.js';
import { encodeMembership } from '../../../../src/consensus/raft/membership-codec.js';
import { Random } from '../../../support/random.js';
import { SEED } from '../../../support/seed.js';

const MIB = 1024 ** 2;
const membersOf = (...voters: string[]) => ({ ...NO_MEMBERS, voters });
const open = (tailBytes: number) => new MemoryLog({ index: 0, term: 0, membership: membersOf('a') }, tailBytes);
const show = ({ index, term, kind, data }: Entry) => [index, term, kind, data.length, data[0], data.at(-1)].join();

function append(log: MemoryLog, index: number, term: number, data: Uint8Array, kind: Entry['kind'] = ENTRY_COMMANDS) {
  const entry = { index, term, kind, data };
  log.append({ entries: [entry] } as never, () => {});
  return entry;
}

it('returns what was appended, keeps what is unapplied, and bounds the rest', () => {
  const random = new Random(SEED);
  const log = open(MIB);
  const model: Entry[] = [];
  let [term, applied, passedOn] = [1, 0, 0];
  for (let step = 0; step < 3000; step++) {
    if (random.chance(0.01)) {
      term++;
      model.length = random.between(applied, model.length);
    }
    const data = new Uint8Array(random.pick([1, 100, 100, 20_000, 200_000])).fill(step);
    model.push(append(log, model.length + 1, term, data));
    applied = Math.max(applied, model.length - random.below(8));
    if (random.chance(0.003)) passedOn = random.between(passedOn, applied);
    log.compact(applied, passedOn);
    expect(log.firstIndex).toBeLessThanOrEqual(applied + 1);
    expect(log.sizeBytes).toBeLessThan(5 * MIB);
    expect(log.term(log.firstIndex - 1)).toBe(model[log.firstIndex - 2]?.term ?? 0);
    if (log.firstIndex > log.lastIndex) continue;
    const from = random.between(log.firstIndex, log.lastIndex);
    const found = log.entries(from, log.lastIndex, 50_000);
    expect(found.map(show)).toEqual(model.slice(from - 1, from - 1 + Math.max(1, found.length)).map(show));
  }
});

it('keeps pinned entries beyond its limit, and remembers the membership of what it drops', () => {
  const log = open(MIB);
  append(log, 1, 1, encodeMembership(membersOf('a', 'b')), ENTRY_MEMBERSHIP);
  for (let index = 2; index <= 100; index++) append(log, index, 1, new Uint8Array(100_000));
  log.compact(100, 0, 0);
  expect([log.firstIndex, log.excessBytes > 5 * MIB]).toEqual([1, true]);
  log.compact(100, 0);
  expect(log.firstIndex).toBeGreaterThan(60);
  expect(log.snapshot.membership.voters).toEqual(['a', 'b']);
  log.compact(100, 100);
  expect([log.firstIndex, log.sizeBytes]).toEqual([101, 0]);
});
