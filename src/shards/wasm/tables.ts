/**
 * Writes the command table and the reply texts into an engine's memory. Separate from engine.ts, so that threads that
 * only run an engine do not load the command definitions.
 */
import { type EncodedCommand, encodeTable } from '../../config/commands/encode.js';
import { encodeTexts } from '../../config/commands/texts.js';
import { TEXTS } from '../../engine/layout/memory.js';
import type { Engine } from './engine.js';

/** Encoded once per thread. */
let tables: { readonly commands: readonly EncodedCommand[]; readonly texts: Uint8Array } | undefined;

/** Call once per memory, right after initializing it. */
export function writeTables({ bytes: memory, exports }: Engine): void {
  tables ??= { commands: encodeTable(), texts: encodeTexts() };
  for (const { id, bytes } of tables.commands) {
    memory.set(bytes, exports.commandEntry(id) >>> 0);
    exports.defineCommand(id);
  }
  memory.set(tables.texts, TEXTS);
}
