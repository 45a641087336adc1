/** What a cache needs of a server, and where its errors go. */
import { isMistake, isReply } from './cache-errors.js';
import type { CachedOptions } from './cache-options.js';
import type { Send } from './cache-reads.js';

/** A value that replaces whatever its key has. */
export interface Write {
  readonly key: string;
  readonly text: string;
  /** The options of CACHE.SET for its times. */
  readonly expiry: readonly string[];
  readonly tags: readonly string[];
}

/** `condition` has the options of CACHE.SET that can void the write. */
export function storingWords({ key, text, expiry, tags }: Write, condition: readonly string[] = []): string[] {
  return ['CACHE.SET', key, text, ...expiry, ...condition, ...(tags.length === 0 ? [] : ['TAGS', ...tags])];
}

/** The way to the server. adapters/guard.ts describes the members. */
export interface Backend {
  readonly errors: number;
  readonly isAvailable: boolean;
  send(words: readonly string[]): Promise<unknown>;
  overwrite(write: Write): Promise<boolean>;
  release(key: string, token: string): Promise<unknown>;
  delete(key: string): Promise<boolean>;
  invalidate(tags: readonly string[], isStale: boolean): Promise<unknown>;
  report(error: unknown): void;
  /** Whether an error of `send` only means that the caller must do without the cache. */
  isTolerable(error: unknown): boolean;
}

/** For a server in this process, which can refuse a command, but is never out of reach. */
export function directBackend(send: Send): Backend {
  return {
    errors: 0,
    isAvailable: true,
    send,
    overwrite: (write) => send(storingWords(write)).then(() => true),
    release: (key, token) => send(['CACHE.RELEASE', key, token]).catch(() => {}),
    delete: (key) => send(['UNLINK', key]).then(Boolean),
    invalidate: (tags, isStale) => send([isStale ? 'CACHE.STALE' : 'CACHE.INVALIDATE', ...tags]),
    report: () => {},
    isTolerable: (error) => isReply(error) && !isMistake(error),
  };
}

/** A handler that fails must neither fail the read, nor end the process from a background refresh. */
export function tellCaller(backend: Backend, error: unknown, options: CachedOptions): void {
  (async () => options.onError?.(error))().catch((failure) => backend.report(failure));
}

/** For an error that the backend has not reported. The call's handler takes the place of the cache's. */
export function report(backend: Backend, error: unknown, options: CachedOptions): void {
  if (options.onError === undefined) backend.report(error);
  else tellCaller(backend, error, options);
}

/** Returns whether the key is gone. */
export function drop(backend: Backend, key: string): Promise<boolean> {
  return backend.send(['UNLINK', key]).then(
    () => true,
    () => false,
  );
}
