/** What a holder (lock-client.ts) and a group's leader (lock-server.ts) say to each other, and their times. */
import type { Word } from '../../../acceptor/clients/in-process/request-writer.js';
import { latin1 } from '../../../config/commands/ascii.js';
import { LOCKS } from '../../../engine/layout/routes.js';
import { writeUint16 } from '../../../rings/messages/numbers.js';
import { parseCount } from '../protocol/parse.js';
import type { LockId } from './lock-id.js';

export interface LockCall {
  /** Without any, the call asks whether the connection still has its locks, and renews them. */
  readonly locks: readonly LockId[];
  readonly isShared: boolean;
  /** The holder cannot start over, so it goes before all others, which may be waiting for its locks. */
  readonly hasWritten: boolean;
  /** The time since the holder's first request. The oldest is next, so one that must ask again keeps its place. */
  readonly ageMs: number;
  readonly waitMs: number;
  /** The name of the holder's node. */
  readonly node: string;
}

/**
 * GROUP LOCK replies with a position in this list.
 *
 * - busy: others have some of the locks.
 * - elsewhere: this node does not lead the group that has them, or they are moving.
 */
export const LOCK_REPLIES = ['granted', 'busy', 'elsewhere'] as const;
export type LockReply = (typeof LOCK_REPLIES)[number];

/** Calls `run` after `ms`, unless the result is called first. */
export type SetTimer = (ms: number, run: () => void) => () => void;

/** A leader closes a holder's connection once it has found it idle in this many periods in a row. */
export const IDLE_PERIODS = 5;

/** Holders renew their locks once in a period. With the default tick, those of a silent one end within 1.5 s. */
export function lockPeriodMs(tickMs: number): number {
  return Math.max(250, 5 * tickMs);
}

/**
 * The arguments of GROUP LOCK: node shared priority milliseconds locks. The priority's lowest bit is `hasWritten`, and the
 * others are the age. Each lock takes two bytes, the low one first.
 */
export function encodeCall({ node, isShared, hasWritten, ageMs, waitMs, locks }: LockCall): Word[] {
  const bytes = Buffer.allocUnsafe(2 * locks.length);
  for (let i = 0; i < locks.length; i++) writeUint16(bytes, 2 * i, locks[i] as LockId);
  return [node, Number(isShared), 2 * Math.floor(ageMs) + Number(hasWritten), waitMs, bytes];
}

/** Throws unless the arguments are those of `encodeCall`. */
export function decodeCall(args: readonly Uint8Array[]): LockCall {
  const [node = '', ...numbers] = args.slice(0, 4).map(latin1);
  const [shared, priority = 0, waitMs = 0] = numbers.map(parseCount);
  const bytes = args[4] as Uint8Array;
  if (bytes.length % 2 !== 0 || bytes.length > 2 * LOCKS) throw new Error('syntax error');
  const locks: LockId[] = [];
  for (let at = 0; at < bytes.length; at += 2) locks.push((bytes[at] as number) | ((bytes[at + 1] as number) << 8));
  if (locks.some((lock) => lock >= LOCKS)) throw new Error('there is no such lock');
  return {
    node,
    isShared: shared !== 0,
    hasWritten: priority % 2 === 1,
    ageMs: Math.floor(priority / 2),
    waitMs,
    locks,
  };
}
