/** Sends a command through any of the usual Redis clients. */
import type { Send } from '../embed/cache.js';

/** ioredis and the embedded client; node-redis, also its pools and clusters; Bun's. */
export type RedisClient =
  | { call(command: string, ...args: never[]): Promise<unknown> }
  | { sendCommand(...args: never[]): Promise<unknown> }
  | { send(command: string, args: string[]): Promise<unknown> };

/** A function is called at the first command, and again after it has failed. */
export type ClientSource = RedisClient | Promise<RedisClient> | (() => RedisClient | Promise<RedisClient>);

interface AnyClient {
  readonly options?: { readonly keyPrefix?: string };
  readonly masters?: unknown;
  call?(...words: readonly string[]): Promise<unknown>;
  sendCommand?(...args: unknown[]): Promise<unknown>;
  send?(command: string, args: readonly string[]): Promise<unknown>;
}

const WITHOUT_KEY: ReadonlySet<string | undefined> = new Set(['CACHE.INVALIDATE', 'CACHE.STALE']);

function senderOf(client: AnyClient): Send {
  const { call, sendCommand, send } = client;
  // The client would add it only to the commands that it knows.
  if (client.options?.keyPrefix) throw new TypeError('ringshard/cache needs a client without keyPrefix');
  if (call !== undefined) return (words) => call.apply(client, [...words]);
  if (sendCommand !== undefined && 'masters' in client)
    return (words) => sendCommand.call(client, WITHOUT_KEY.has(words[0]) ? undefined : words[1], false, words);
  if (sendCommand !== undefined) return (words) => sendCommand.call(client, words);
  if (send !== undefined) return ([name = '', ...args]) => send.call(client, name, args);
  throw new TypeError('expected a Redis client with a method call, sendCommand or send');
}

export function sendOf(source: ClientSource): Send {
  let opening: Promise<Send> | undefined;
  const open = async (): Promise<Send> =>
    senderOf((await (typeof source === 'function' ? source() : source)) as AnyClient);
  return async (words) => {
    opening ??= open();
    const send = await opening.catch((error: unknown) => {
      opening = undefined;
      throw error;
    });
    return send(words);
  };
}
