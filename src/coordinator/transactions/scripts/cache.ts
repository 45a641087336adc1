/**
 * The script cache: sources by SHA-1. Scripts from SCRIPT LOAD stay until SCRIPT FLUSH. Those from EVAL are evicted,
 * least recently used first, because some applications generate a new script for each request.
 */

import { splitWords } from '../../../config/text/words.js';
import { Failure } from '../../../rings/messages/value.js';
import { sha1Of } from '../runner/convert/text.js';
import { FLAGS_BY_NAME, UNDECLARED } from '../runner/flags.js';
import type { Code } from '../runner/run.js';

const EVICTABLE_MAX = 500;
const EVICTABLE_BYTES_MAX = 64 * 1024 ** 2;
const SHA_LENGTH = 40;

export interface CachedScript {
  readonly code: Code;
  readonly flags: number;
  /** The cache's count of uses when the script was last used. The lowest is evicted first. */
  usedAt: number;
}

/** Makes an entry without adding it. Only the shebang line is checked. */
export function scriptOf(source: string, sha: string = sha1Of(source)): CachedScript | Failure {
  const flags = flagsOfScript(source);
  return flags instanceof Failure ? flags : { code: { sha, source }, flags, usedAt: 0 };
}

function bytesOf({ code }: CachedScript): number {
  return SHA_LENGTH + code.source.length;
}

export class ScriptCache {
  readonly #bySha = new Map<string, CachedScript>();
  readonly #evictable = new Set<CachedScript>();
  #evictableBytes = 0;
  #uses = 0;
  /** A forwarded EVAL is looked up several times in a row, and comparing its source costs less than hashing it. */
  #recent: Code | undefined;
  bytes = 0;
  evictions = 0;
  /** Called after scripts have left the cache. */
  onRemoved: (() => void) | undefined;

  get size(): number {
    return this.#bySha.size;
  }

  /** The scripts of SCRIPT LOAD, which are never evicted. */
  get kept(): Code[] {
    return [...this.#bySha.values()].filter((script) => !this.#evictable.has(script)).map(({ code }) => code);
  }

  /** Ignores case. */
  find(sha: string): CachedScript | undefined {
    return sha.length === SHA_LENGTH ? this.#bySha.get(sha.toLowerCase()) : undefined;
  }

  touch(script: CachedScript): void {
    script.usedAt = ++this.#uses;
  }

  /** Finds or adds the script of an EVAL. */
  remember(source: string): CachedScript | Failure {
    const sha = source === this.#recent?.source ? this.#recent.sha : sha1Of(source);
    const known = this.#bySha.get(sha);
    this.#recent = known?.code;
    if (known !== undefined) return known;
    const script = scriptOf(source, sha);
    if (script instanceof Failure) return script;
    this.#evictableBytes += bytesOf(script);
    while (this.#isOverfull()) this.#evict();
    this.#evictable.add(script);
    this.#add(script);
    return script;
  }

  /** Adds a script of SCRIPT LOAD, which is never evicted. */
  load(script: CachedScript): void {
    const known = this.#bySha.get(script.code.sha);
    if (known === undefined) this.#add(script);
    else this.#exempt(known);
  }

  remove(sha: string): void {
    const script = this.#bySha.get(sha);
    if (script === undefined) return;
    this.#bySha.delete(sha);
    this.#recent = undefined;
    this.#exempt(script);
    this.bytes -= bytesOf(script);
    this.onRemoved?.();
  }

  clear(): void {
    this.#bySha.clear();
    this.#recent = undefined;
    this.#evictable.clear();
    this.#evictableBytes = 0;
    this.bytes = 0;
    this.onRemoved?.();
  }

  #add(script: CachedScript): void {
    this.#bySha.set(script.code.sha, script);
    this.bytes += bytesOf(script);
    this.touch(script);
  }

  #exempt(script: CachedScript): void {
    if (this.#evictable.delete(script)) this.#evictableBytes -= bytesOf(script);
  }

  #isOverfull(): boolean {
    const { size } = this.#evictable;
    return size >= EVICTABLE_MAX || (size !== 0 && this.#evictableBytes > EVICTABLE_BYTES_MAX);
  }

  #evict(): void {
    const oldest = [...this.#evictable].reduce((a, b) => (a.usedAt <= b.usedAt ? a : b));
    this.remove(oldest.code.sha);
    this.evictions++;
  }
}

const LINE_MAX = 4096;
const FLAGS = 'flags=';

/** Reads a script's optional first line, such as `#!lua flags=no-writes,allow-oom`. */
function flagsOfScript(source: string): number | Failure {
  if (!source.startsWith('#!')) return UNDECLARED;
  const end = source.slice(0, LINE_MAX).indexOf('\n');
  if (end < 0) return new Failure('ERR Invalid script shebang');
  const [engine, ...options] = splitWords(source.slice(0, end)) ?? [];
  if (engine === undefined) return new Failure('ERR Invalid engine in script shebang');
  if (engine !== '#!lua') return new Failure(`ERR Unexpected engine in script shebang: ${engine}`);
  let flags = 0;
  for (const option of options) {
    if (!option.startsWith(FLAGS)) return new Failure(`ERR Unknown lua shebang option: ${option}`);
    for (const name of option === FLAGS ? [] : option.slice(FLAGS.length).split(',')) {
      const flag = FLAGS_BY_NAME.get(name);
      if (flag === undefined) return new Failure(`ERR Unexpected flag in script shebang: ${name}`);
      flags |= flag;
    }
  }
  return flags;
}
