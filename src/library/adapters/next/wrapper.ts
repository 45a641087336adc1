/** `ringshard/next`: the wrapper of `next.config` and its handlers. src/library/entries has their files. */

import { msOf, positiveMs } from '../../embed/span.js';
import { builtInUseCacheHandler, isBuilding } from './built-in.js';
import { BuiltInHandler, cacheHandlerOf } from './cache-handler.js';
import { connect, type Ioredis } from './connection.js';
import { defaultPrefix } from './prefix.js';
import { type NextOptions, NextStore } from './store.js';
import { useCacheHandlerOf } from './use-cache-handler.js';

export interface RingshardOptions extends Omit<NextOptions, 'onError'> {
  /** The environment variable that has the server's URL when the application runs. Default: `REDIS_URL`. */
  readonly urlVariable?: string;
}

interface Config {
  readonly cacheHandler?: string | undefined;
  readonly cacheHandlers?: Readonly<Record<string, string | undefined>>;
  readonly env?: object;
}

interface HandlerFiles {
  readonly cacheHandler: string;
  readonly useCacheHandler: string;
}

/** Carries the options to the handlers. Standalone output does not run `next.config`, but has a copy of its result. */
const OPTIONS_VARIABLE = 'NEXT_RINGSHARD_OPTIONS';
const LINKED =
  'ringshard/next: the package is a link. Turbopack and standalone output need it within the project: npm install --install-links';
const SPANS = ['maxAge', 'timeout', 'lease'];
const TEXTS = ['prefix', 'urlVariable'];

function check(options: RingshardOptions): void {
  for (const [name, value] of Object.entries(options)) {
    if (value === undefined) continue;
    if (SPANS.includes(name)) positiveMs(value, name);
    else if (!TEXTS.includes(name))
      throw new TypeError(`withRingshard has no option ${name}, only ${[...TEXTS, ...SPANS].join(', ')}`);
    else if (typeof value !== 'string') throw new TypeError(`${name} is a string`);
  }
}

/** Takes each form that `next.config` may export, and returns the same form. */
export function wrapConfig(files: HandlerFiles, config: object = {}, options: RingshardOptions = {}): object {
  check(options);
  if (typeof config === 'function') return (...args: unknown[]) => wrapConfig(files, config(...args), options);
  if (config instanceof Promise) return config.then((awaited) => wrapConfig(files, awaited, options));
  // Code that is being edited must not write into a shared cache.
  if (process.env.NODE_ENV === 'development') return config;
  if (!files.cacheHandler.includes('node_modules')) console.warn(LINKED);
  const { cacheHandler, cacheHandlers, env } = config as Config;
  process.env[OPTIONS_VARIABLE] = JSON.stringify({ ...options, prefix: options.prefix ?? defaultPrefix() });
  return {
    ...config,
    cacheHandler: cacheHandler ?? files.cacheHandler,
    cacheHandlers: {
      ...cacheHandlers,
      default: cacheHandlers?.default ?? files.useCacheHandler,
      remote: cacheHandlers?.remote ?? files.useCacheHandler,
    },
    cacheMaxMemorySize: 0,
    env: { ...env, [OPTIONS_VARIABLE]: process.env[OPTIONS_VARIABLE] },
  };
}

/** The handlers of this process, which share a connection. */
export function wrappedHandlers(Redis: Ioredis): Record<keyof HandlerFiles, object> {
  const { env = process.env } = JSON.parse(process.env.__NEXT_PRIVATE_STANDALONE_CONFIG ?? '{}');
  const { urlVariable = 'REDIS_URL', ...options }: RingshardOptions = JSON.parse(env[OPTIONS_VARIABLE] ?? '{}');
  const url = process.env[urlVariable];
  if (!url) {
    if (!isBuilding()) throw new Error(`ringshard/next: set ${urlVariable} to the URL of the cache server`);
    return { cacheHandler: BuiltInHandler, useCacheHandler: builtInUseCacheHandler() };
  }
  const store = new NextStore(() => connect(Redis, url, msOf(options.timeout ?? 0)), options);
  return { cacheHandler: cacheHandlerOf(store), useCacheHandler: useCacheHandlerOf(store) };
}
