/** Encodes a restricted user's permissions for the engine's fast ACL check (engine/layout/rights.ts). */
import { COMMANDS } from '../../config/commands/table.js';
import {
  PATTERN_HEADER,
  PATTERN_LENGTH,
  RIGHTS_FREE,
  RIGHTS_HEADER,
  SELECTOR_COMMANDS,
  SELECTOR_HEADER,
  SELECTOR_PATTERNS,
} from '../../engine/layout/rights.js';
import { CommandSet } from './command-set.js';
import type { Selector } from './selector.js';
import type { User } from './user.js';

/** Commands that some selector allows for any keys. Commands with channels never reach the engine. */
function freeCommands(user: User): CommandSet {
  const free = new CommandSet();
  for (const { id, keys, internal, needs } of COMMANDS) {
    const isOurs = internal && needs === undefined;
    const allows = ({ commands, allKeys }: Selector) => commands.has(id) && (allKeys || keys.length === 0);
    if (isOurs || user.selectors.some(allows)) free.add(id);
  }
  return free;
}

export function encodeRights(user: User): Buffer {
  const head = Buffer.alloc(RIGHTS_HEADER);
  head.writeUInt32LE(user.selectors.length, 0);
  writeBits(head, RIGHTS_FREE, freeCommands(user));
  return Buffer.concat([head, ...user.selectors.map(encodeSelector)]);
}

function encodeSelector({ commands, keys }: Selector): Buffer {
  let size = SELECTOR_HEADER;
  for (const pattern of keys.keys()) size += encodedSize(pattern);
  const bytes = Buffer.alloc(size);
  bytes.writeUInt32LE(size, 0);
  bytes.writeUInt32LE(keys.size, SELECTOR_PATTERNS);
  writeBits(bytes, SELECTOR_COMMANDS, commands);
  let at = SELECTOR_HEADER;
  for (const [pattern, access] of keys) {
    bytes.writeUInt32LE(access, at);
    bytes.writeUInt32LE(pattern.length, at + PATTERN_LENGTH);
    bytes.write(pattern, at + PATTERN_HEADER, 'latin1');
    at += encodedSize(pattern);
  }
  return bytes;
}

function encodedSize(pattern: string): number {
  return PATTERN_HEADER + ((pattern.length + 3) & ~3);
}

function writeBits(to: Buffer, at: number, { words }: CommandSet): void {
  for (const [i, word] of words.entries()) to.writeUInt32LE(word, at + i * 4);
}
