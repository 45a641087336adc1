/** Reads all keys of a Redis, Valkey or ringshard with ordinary commands, in a form that is the same for all of them. */
import { createHash } from 'node:crypto';
import { type RawClient, request, type Word } from './raw-client.js';

/** The fields of XINFO STREAM FULL that are stored, are reported by all servers, and do not come from a clock. */
const STREAM_FIELDS = /^(entries.*|last-.*-id|max-deleted-entry-id|length|name|pending|groups|consumers)$/;
const LONG_TEXT = 600;

const READS: Readonly<Record<string, (key: Buffer) => Word[]>> = {
  list: (key) => ['LRANGE', key, 0, -1],
  set: (key) => ['SMEMBERS', key],
  hash: (key) => ['HGETALL', key],
  zset: (key) => ['ZRANGE', key, 0, -1, 'WITHSCORES'],
  stream: (key) => ['XINFO', 'STREAM', key, 'FULL', 'COUNT', 0],
};

/** Bulk strings become text with one byte per character. */
async function callAll(client: RawClient, requests: readonly Word[][]): Promise<unknown[]> {
  const text = (reply: unknown): unknown =>
    Array.isArray(reply) ? reply.map(text) : Buffer.isBuffer(reply) ? reply.toString('latin1') : reply;
  client.send(Buffer.concat(requests.map((words) => request(...words))));
  return (await client.replies(requests.length)).map(text);
}

function streamFields(reply: unknown[]): unknown[] {
  return reply.flatMap((name, i) => {
    if (i % 2 !== 0 || !STREAM_FIELDS.test(String(name))) return [];
    const value = reply[i + 1] as unknown[][];
    // The time of delivery is the last but one.
    if (name === 'pending') return [name, value.map((entry) => entry.toSpliced(-2, 1))];
    // A primary does not tell its replicas of every consumer that has got nothing.
    if (name === 'consumers') return [name, value.map(streamFields).filter((fields) => String(fields.at(-1)) !== '')];
    return [name, name === 'groups' ? value.map(streamFields) : value];
  });
}

async function contentOf(client: RawClient, key: Buffer, type: unknown, reply: unknown) {
  if (!Array.isArray(reply)) return reply;
  if (type === 'set') return reply.sort();
  if (type === 'stream') return streamFields(reply);
  if (type === 'zset')
    return reply.map((word, i) => (i % 2 === 0 ? word : Number(word.replace('inf', 'Infinity')) + 0));
  if (type !== 'hash' || reply.length === 0) return reply;
  const names = reply.filter((_, i) => i % 2 === 0).map((name) => Buffer.from(name, 'latin1'));
  const [times] = (await callAll(client, [['HPEXPIRETIME', key, 'FIELDS', names.length, ...names]])) as unknown[][];
  return names.map((_, i) => [reply[2 * i], reply[2 * i + 1], times?.[i]].join(' ')).sort();
}

function shorten(text: string): string {
  return text.length < LONG_TEXT
    ? text
    : `${text.slice(0, LONG_TEXT / 2)} ${createHash('sha1').update(text).digest('hex')}`;
}

/** The type, expiry time and value of each key, by its database and name. */
export async function allKeys(client: RawClient, databases: readonly number[]): Promise<Record<string, string>> {
  const found: Record<string, string> = {};
  for (const database of databases) {
    const [, names] = (await callAll(client, [
      ['SELECT', database],
      ['KEYS', '*'],
    ])) as string[][];
    const keys = (names as string[]).map((name) => Buffer.from(name, 'latin1'));
    const types = await callAll(
      client,
      keys.map((key) => ['TYPE', key]),
    );
    const times = await callAll(
      client,
      keys.map((key) => ['PEXPIRETIME', key]),
    );
    const values = await callAll(
      client,
      keys.map((key, i) => READS[String(types[i])]?.(key) ?? ['GET', key]),
    );
    for (const [i, key] of keys.entries()) {
      // A paused Redis still lists a hash whose fields have all expired.
      if (types[i] === 'hash' && (values[i] as unknown[]).length === 0) continue;
      const content = await contentOf(client, key, types[i], values[i]);
      const text = JSON.stringify(content, (_, value) =>
        typeof value === 'bigint' || typeof value === 'number' ? String(value) : value,
      );
      found[`${database} ${shorten(key.toString('latin1'))}`] = shorten(`${types[i]} ${times[i]} ${text}`);
    }
  }
  return found;
}
