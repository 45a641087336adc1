/** A flush spoils an import (engine/bins/states.ts). The log's snapshots record that, so that all replicas know it. */
import type { RequestParts } from '../../../acceptor/internal/parts.js';

const FIELD = 'ringshard-flushed-import';

/** The fields for a snapshot. The log must wait. */
export function saveFlushedImport({ ports }: RequestParts): Record<string, string> {
  const token = (ports[0]?.engine.exports.flushedImport() ?? 0) >>> 0;
  return token === 0 ? {} : { [FIELD]: String(token) };
}

export function loadFlushedImport({ ports }: RequestParts, fields: Readonly<Record<string, Uint8Array>>): void {
  const token = Number(Buffer.from(fields[FIELD] ?? []).toString());
  for (const { engine } of ports) engine.exports.setFlushedImport(token);
}
