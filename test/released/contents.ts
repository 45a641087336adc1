/**
 * Dumps a server's data as text, with replies in redis-cli's format. Each key's line has its database, name, expiry,
 * length and the start of its value. Each database ends with a checksum of its values. Archives store this dump as
 * `expected.txt`.
 */
import { createHash } from 'node:crypto';
import { TRANSIENT_ERROR } from '../support/cluster/retry.js';
import { RawClient, request } from '../support/raw-client.js';
import { type Reply, ReplyError } from '../support/reply-reader.js';
import { sleep } from '../support/wait.js';

const DATABASES = 16;
const SHOWN_CHARACTERS = 80;
const RETRY_MS = 50;

const SHORT: Readonly<Record<string, string>> = {
  '\\': '\\\\',
  '"': '\\"',
  '\n': '\\n',
  '\r': '\\r',
  '\t': '\\t',
  '\b': '\\b',
  '\x07': '\\a',
};

function escaped(sign: string): string {
  return SHORT[sign] ?? `\\x${sign.charCodeAt(0).toString(16).padStart(2, '0')}`;
}

function shown(reply: Reply): string {
  if (Buffer.isBuffer(reply)) return `"${reply.toString('latin1').replace(/[^ -~]|[\\"]/g, escaped)}"`;
  if (reply instanceof ReplyError) return `(error) ${reply.text}`;
  return reply === null ? '(nil)' : `(integer) ${reply}`;
}

/** Runs a command on each key, retrying on transient errors. */
async function askOfEach(client: RawClient, keys: readonly string[], command: string): Promise<Reply[]> {
  for (;;) {
    client.send(Buffer.concat(keys.map((key) => request(command, Buffer.from(key, 'latin1')))));
    const replies = await client.replies(keys.length);
    if (!replies.some((reply) => reply instanceof ReplyError && TRANSIENT_ERROR.test(`-${reply.text}`))) return replies;
    await sleep(RETRY_MS);
  }
}

async function linesOf(client: RawClient, database: number): Promise<string[]> {
  await client.call('SELECT', database);
  const [found] = await askOfEach(client, ['*'], 'KEYS');
  const keys = (found as Buffer[]).map((key) => key.toString('latin1')).sort();
  if (keys.length === 0) return [];
  const times = await askOfEach(client, keys, 'EXPIRETIME');
  const lengths = await askOfEach(client, keys, 'STRLEN');
  const values = (await askOfEach(client, keys, 'GET')).map(shown);
  const checksum = createHash('md5').update(values.map((value) => `${value}\n`).join(''));
  return [
    ...keys.map((key, i) =>
      [database, key, shown(times[i] as Reply), shown(lengths[i] as Reply), values[i]?.slice(0, SHOWN_CHARACTERS)].join(
        ' ',
      ),
    ),
    `${checksum.digest('hex')}  -`,
  ];
}

export async function contentsOf(port: number): Promise<string> {
  const client = await RawClient.open(port);
  try {
    const lines: string[] = [];
    for (let database = 0; database < DATABASES; database++) lines.push(...(await linesOf(client, database)));
    return `${lines.join('\n')}\n`;
  } finally {
    client.close();
  }
}
