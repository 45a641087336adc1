/** Writes and reads an entry of writes (messages/writes-entry.ts). */

import { randomInt } from 'node:crypto';
import { asBuffer } from '../../../../base/system/bytes.js';
import type { Mark } from '../../../../rings/messages/commit.js';
import { LOG_WRITES, readEntryHead, stampEntry, writeEntryHead } from '../../../../rings/messages/log-entry.js';
import {
  SEGMENT_DATABASE,
  SEGMENT_HEADER,
  SEGMENT_IS_LOCAL,
  SEGMENT_SIZE,
  WRITES_BASE,
  WRITES_BYTES,
  WRITES_SEGMENTS,
  WRITES_STRING_MAX,
} from '../../../../rings/messages/writes-entry.js';
import { copyBetween, type MemoryViews } from '../../../../shards/wasm/copy.js';
import type { Code } from '../../runner/run.js';
import type { ScriptCache } from '../../scripts/cache.js';
import { segmentAt } from '../../session/recording.js';
import type { Bodies } from '../bodies.js';

const SHA_BYTES = 40;
const SCRIPT_HEADER = SHA_BYTES + 4;
const SCRATCH_BYTES = 64 * 1024;

const padded = (bytes: number): number => bytes + (-bytes & 7);

function newViews(size: number): MemoryViews & { readonly bytes: Buffer } {
  const bytes = Buffer.allocUnsafeSlow(size);
  return { bytes, view: new DataView(bytes.buffer) };
}

export class WritesEntries {
  readonly #bodies: Bodies;
  readonly #cache: ScriptCache;
  /** Tells this process's entries from all others. */
  readonly #boot = BigInt(randomInt(1, 2 ** 48));
  #sequence = 0;
  readonly #scratch = newViews(SCRATCH_BYTES);

  constructor(bodies: Bodies, cache: ScriptCache) {
    this.#bodies = bodies;
    this.#cache = cache;
  }

  /**
   * The entry with the logged segments up to offset `end`. It names the `scripts` that have written, so that EVALSHA finds
   * them on every node and after a restart. A short entry is valid only until the next call.
   */
  write(mark: Mark, segments: MemoryViews, end: number, scripts: readonly Code[]): Uint8Array {
    let size = WRITES_SEGMENTS + end;
    for (const code of scripts) size += padded(SCRIPT_HEADER + this.#sourceOf(code).length);
    const entry = size <= SCRATCH_BYTES ? this.#scratch : newViews(size);
    const { bytes, view } = entry;
    const { databases } = mark;
    writeEntryHead(bytes, {
      kind: LOG_WRITES,
      timeMs: 0,
      sequence: ++this.#sequence,
      boot: this.#boot,
      origin: '',
      databases,
    });
    stampEntry(bytes, mark.timeMs, mark.aheadMs);
    let at = copyLogged(entry, segments, end);
    view.setFloat64(WRITES_BASE, mark.index - 1, true);
    view.setUint32(WRITES_STRING_MAX, mark.stringMax ?? 0, true);
    view.setUint32(WRITES_BYTES, at - WRITES_SEGMENTS, true);
    for (const code of scripts) {
      const source = this.#sourceOf(code);
      const next = at + padded(SCRIPT_HEADER + source.length);
      view.setUint32(next - 4, 0, true);
      view.setUint32(next - 8, 0, true);
      bytes.write(code.sha, at, 'latin1');
      view.setUint32(at + SHA_BYTES, source.length, true);
      if (source !== '') bytes.write(source, at + SCRIPT_HEADER, 'latin1');
      at = next;
    }
    return new Uint8Array(bytes.buffer, 0, at);
  }

  /** The source to store in an entry. Empty if all nodes know it by its SHA-1. */
  #sourceOf({ sha, source }: Code): string {
    return this.#bodies.isYoung(sha) ? '' : source;
  }

  /** The entry in a buffer of its own, which can be transferred. */
  detach(data: Uint8Array): Uint8Array {
    return data.buffer === this.#scratch.bytes.buffer ? data.slice() : data;
  }

  /** The entry's number among those that `write` has returned in this process, from 1. 0 for any other entry. */
  sequenceOf(data: Uint8Array): number {
    const { boot, sequence } = readEntryHead(data);
    return boot === this.#boot ? sequence : 0;
  }

  /**
   * Adds the sources to those that later entries may omit. That is replicated state, so every node does this for every
   * entry that takes effect.
   */
  adoptScripts(scripts: readonly Code[]): void {
    const added = scripts.filter((code) => this.#sourceOf(code) !== '');
    this.#bodies.age();
    for (const code of added) this.#bodies.add(code);
  }

  /** Adopts the scripts of a committed entry, and returns the offset at which its segments end. */
  read({ bytes, view }: MemoryViews): number {
    const text = asBuffer(bytes);
    const end = WRITES_SEGMENTS + view.getUint32(WRITES_BYTES, true);
    const scripts: Code[] = [];
    for (let at = end; at < text.length;) {
      const start = at + SCRIPT_HEADER;
      const length = view.getUint32(at + SHA_BYTES, true);
      const sha = text.toString('latin1', at, at + SHA_BYTES);
      const code =
        length === 0 ? this.#bodies.find(sha) : { sha, source: text.toString('latin1', start, start + length) };
      if (code !== undefined) scripts.push(code);
      at += padded(SCRIPT_HEADER + length);
    }
    this.adoptScripts(scripts);
    for (const { sha, source } of scripts) if (this.#cache.find(sha) === undefined) this.#cache.remember(source);
    return end;
  }
}

/** Joins neighbours of one database, which then run faster. Returns the offset after the last. */
function copyLogged(entry: MemoryViews, segments: MemoryViews, end: number): number {
  let at = WRITES_SEGMENTS;
  let open = 0;
  for (let from = 0; from < end; from += segments.view.getUint32(from + SEGMENT_SIZE, true)) {
    if (segments.bytes[from + SEGMENT_IS_LOCAL] !== 0) continue;
    const segment = segmentAt(segments, from);
    if (open === 0 || entry.bytes[open + SEGMENT_DATABASE] !== segment.database) {
      open = at;
      copyBetween(entry, at, segments, from, SEGMENT_HEADER);
      at += SEGMENT_HEADER;
    }
    copyBetween(entry, at, segments, segment.start, segment.end - segment.start);
    at += segment.end - segment.start;
    entry.view.setUint32(open + SEGMENT_SIZE, at - open, true);
  }
  return at;
}
