/** Writes a source's keys to a server. An interrupted import can be rerun: existing keys are overwritten. */

import { type Reply, ReplyError } from '../../acceptor/clients/in-process/reply-parser.js';
import { asBuffer } from '../../base/system/bytes.js';
import type { GroupsDocument } from '../../coordinator/partition/document.js';
import { groupIdOf } from '../../coordinator/partition/protocol/map.js';
import type { Link } from './link.js';
import { unexpectedReply } from './link-errors.js';
import type { Requests } from './source.js';

const ANSWERED_WITH_OK = new Set(['SELECT', 'MULTI', 'SET', 'CACHE.SET', 'RESTORE']);
const CR = 0x0d;
const ZERO = 0x30;

/** Resolves to the number of keys. Stops and rejects once the server refuses a key. */
export async function importKeys(
  source: Iterable<Requests> | AsyncIterable<Requests>,
  target: Link,
  onKeys: (keys: number) => void,
): Promise<number> {
  let keys = 0;
  let refusal: ReplyError | undefined;
  for await (const requests of source) {
    const names = commandNames(requests.bytes);
    target.sendMany(requests.bytes, requests.count, (reply) => {
      const name = names.next().value as string;
      const error = name === 'EXEC' && Array.isArray(reply) ? reply.find((one) => one instanceof ReplyError) : reply;
      if (error instanceof ReplyError) refusal ??= error;
      else if (!confirms(name, reply)) throw unexpectedReply(target.name, name, reply);
    });
    await target.waitForCapacity();
    keys += requests.keys;
    onKeys(keys);
    if (refusal !== undefined) break;
  }
  await target.answered();
  if (refusal !== undefined) throw new Error(`the server refuses a key: ${refusal.message}`);
  return keys;
}

/** For the commands that the engine's `writeRequests` uses. */
function confirms(name: string, reply: Reply): boolean {
  if (ANSWERED_WITH_OK.has(name)) return reply === 'OK';
  if (name === 'EXEC') return Array.isArray(reply);
  if (reply === 'QUEUED') return true;
  return name === 'HPEXPIREAT' ? Array.isArray(reply) && Number.isInteger(reply[0]) : Number.isInteger(reply);
}

/** Skips the arguments without decoding them. */
function* commandNames(requests: Uint8Array): Generator<string> {
  const bytes = asBuffer(requests);
  let at = 0;
  const readLength = (): number => {
    let length = 0;
    while (++at < bytes.length && bytes[at] !== CR) length = length * 10 + (bytes[at] as number) - ZERO;
    at += 2;
    return length;
  };
  while (at < bytes.length) {
    for (let word = 0, words = readLength(); word < words; word++) {
      const length = readLength();
      if (word === 0) yield bytes.toString('latin1', at, at + length);
      at += length + 2;
    }
  }
}

/**
 * A collection's first part deletes the key, so a copy onto itself would lose the other parts. Servers that refuse to
 * identify themselves are told apart only by their addresses.
 */
export async function assertSeparate(source: Link, target: Link): Promise<void> {
  const [from, to] = await Promise.all([replicationIdOf(source), replicationIdOf(target)]);
  if (source.name === target.name || (from !== undefined && (from === to || (await hasGroup(target, groupIdOf(from))))))
    throw new Error(`${source.name} and ${target.name} serve the same data: name another destination or database`);
}

async function replicationIdOf(link: Link): Promise<string | undefined> {
  const [info] = await link.callAll([['INFO', 'replication']]);
  return /^master_replid:(?!0+\b)(\w+)/m.exec(String(info))?.[1];
}

async function hasGroup(link: Link, id: string): Promise<boolean> {
  const [info] = await link.callAll([['INFO', 'cluster']]);
  if (!/^cluster_groups:/m.test(String(info))) return false;
  const [status] = await link.callAll([['GROUP', 'STATUS']]);
  if (status instanceof ReplyError) return false;
  const { groups }: GroupsDocument = JSON.parse(String(status));
  return groups.some((group) => group.id === id);
}
