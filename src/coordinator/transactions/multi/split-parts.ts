/**
 * Divides a split transaction into its steps. Consecutive commands on one slot are a *part*, which stays a transaction. A
 * *series* is the same commands for many keys, and is one step.
 */
import type { Steps } from '../../../acceptor/scheduling/slices.js';
import { slotOf } from '../../../base/slots.js';
import { toLatin1 } from '../../../base/system/bytes.js';
import { runsScript } from '../../../config/commands/queueing.js';
import { commonSlot, NO_SLOT } from '../../../config/commands/request-slot.js';
import { lockOfSlot } from '../../partition/locks/lock-id.js';
import { MAY_REACH } from '../../partition/routing/refusals.js';
import { hasKeys } from '../../partition/routing/route-table.js';
import { mayWrite, SHARED_MAX } from '../../partition/routing/single-forwarder.js';
import { ALWAYS, keysOf, NEVER, type SlotStep } from '../split/unit.js';
import type { QueuedCommand } from './queued-command.js';

/** Fewer like parts may depend on their order, as a value and the flag that announces it do. */
const SERIES_MIN = 5;
/** A word counts for this many bytes more than it has, which bounds the words that are encoded in one step. */
const WORD_BYTES = 128;

export interface Part {
  readonly commands: QueuedCommand[];
  /** Negative for a single command without keys, or with those of several slots. */
  readonly slot: number;
  /** The names of its commands. */
  names: string;
  bytes: number;
  /** The part may join a series: it never takes long, and uses only the keys that it names. */
  isPlain: boolean;
  readonly keys: Uint8Array[];
  /** The index of the last earlier part that has one of its keys, or -1. */
  follows: number;
  /** Whether a later part may use one of its keys. */
  isReused: SlotStep['isReused'];
}

/** `isLast`: no further commands of the transaction follow these. */
export function* partsOf(commands: readonly QueuedCommand[], database: number, isLast: boolean): Steps<Part[]> {
  const parts: Part[] = [];
  const lastUses = new Map<string, number>();
  let reachesAny = !isLast;
  for (const queued of commands) {
    const { command, args } = queued;
    const keyed = hasKeys(command) && !runsScript(command);
    const keys = keysOf(command, args);
    const slot = keyed ? (database === 0 ? keys.map((key) => slotOf(key)).reduce(commonSlot, NO_SLOT) : 0) : NO_SLOT;
    if (slot < 0 || slot !== parts.at(-1)?.slot)
      parts.push({
        commands: [],
        slot,
        names: '',
        bytes: 0,
        isPlain: slot >= 0,
        keys: [],
        follows: -1,
        isReused: NEVER,
      });
    const part = parts.at(-1) as Part;
    part.commands.push(queued);
    part.names += `${command.name} `;
    part.bytes += args.reduce((sum, { length }) => sum + length + WORD_BYTES, 0);
    part.isPlain &&= command.place === 'shard' && !MAY_REACH.includes(command.name) && part.bytes <= SHARED_MAX;
    reachesAny ||= runsScript(command);
    for (const key of keys) noteKey(parts, lastUses, key);
    yield;
  }
  for (const part of reachesAny ? parts : []) part.isReused = ALWAYS;
  return parts;
}

/** Adds a key to the last part. `lastUses` has the index of the last part with each key. */
function noteKey(parts: readonly Part[], lastUses: Map<string, number>, key: Uint8Array): void {
  const part = parts.at(-1) as Part;
  const name = toLatin1(key);
  const index = lastUses.get(name) ?? -1;
  const earlier = parts[index];
  if (earlier !== undefined && earlier !== part) {
    earlier.isReused = ALWAYS;
    part.follows = Math.max(part.follows, index);
  }
  lastUses.set(name, parts.length - 1);
  part.keys.push(key);
}

/** The series that begins at `from`, or else that one part. */
export function nextParts(parts: readonly Part[], from: number): Part[] {
  // A step must learn from the earlier ones when its keys expire (split/lifetimes.ts).
  const isLike = (part: Part | undefined): boolean =>
    part?.isPlain === true && part.names === parts[from]?.names && part.follows < from;
  let end = from;
  for (let bytes = 0; isLike(parts[end]) && (bytes < SHARED_MAX || end - from < SERIES_MIN); end++)
    bytes += (parts[end] as Part).bytes;
  return parts.slice(from, end - from < SERIES_MIN ? from + 1 : end);
}

/** The parts of a transaction that is one series. Undefined for any other. */
export function* soleSeries(commands: readonly QueuedCommand[], database: number): Steps<Part[] | undefined> {
  if (commands.length < SERIES_MIN) return undefined;
  const parts = yield* partsOf(commands, database, true);
  return parts.length >= SERIES_MIN && nextParts(parts, 0).length === parts.length ? parts : undefined;
}

/**
 * Whether the part travels as a transaction. There a blocking command does not wait, and a script's own error cannot be
 * taken for the cluster's.
 */
export const isWrapped = ({ commands, slot }: Part): boolean =>
  commands.length > 1 ||
  commands.some(({ command }) => runsScript(command) || (slot >= 0 && command.flags.has('blocking')));

export const writes = ({ commands }: Part): boolean => commands.some(({ command }) => mayWrite(command));

export function stepOf(part: Part, database: number): SlotStep {
  const { slot, commands, keys, isReused } = part;
  return {
    lock: lockOfSlot(database, slot),
    commands: commands.map(({ command, args }) => [command.name, args]),
    isTransaction: isWrapped(part),
    keys,
    isReused,
  };
}
