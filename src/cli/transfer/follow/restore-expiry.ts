/**
 * Gives keys and hash fields their true expiry times back (postpone.ts), which deletes those that are due. It changes
 * only postponed times, so it can be repeated, and clients may already use the server.
 */
import { type Reply, ReplyError } from '../../../acceptor/clients/in-process/reply-parser.js';
import type { Word } from '../../../acceptor/clients/in-process/request-writer.js';
import { databasesOf, scanKeys } from '../keyspace.js';
import type { Link } from '../link.js';
import { isPostponed, POSTPONED_MS } from './postpone.js';

const PAGE = 1000;

type Page = [cursor: Buffer, names: Buffer[]];

/** Resolves to the number of restored times. */
export async function restoreExpiry(link: Link): Promise<number> {
  let count = 0;
  for (const { number, hasExpiry, hasFieldExpiry } of await databasesOf(link)) {
    await link.call('SELECT', number);
    if (hasExpiry) for await (const keys of scanKeys(link)) count += await restoreKeys(link, keys);
    if (!hasFieldExpiry) continue;
    for await (const keys of scanKeys(link, 'TYPE', 'hash')) count += await restoreFields(link, keys);
  }
  return count;
}

/** Pipelines a request for each item. An error reply rejects. */
async function callEach<T>(link: Link, items: readonly T[], request: (item: T) => Word[]): Promise<Reply[]> {
  const replies = await link.callAll(items.map(request));
  const refusal = replies.find((reply) => reply instanceof ReplyError);
  if (refusal !== undefined) throw refusal;
  return replies;
}

/** The names whose time is postponed, with their true times. */
function trueTimes(names: readonly Buffer[], times: readonly Reply[]): { name: Buffer; time: number }[] {
  return times.flatMap((time, i) => (isPostponed(time) ? { name: names[i] as Buffer, time: time - POSTPONED_MS } : []));
}

async function restoreKeys(link: Link, keys: readonly Buffer[]): Promise<number> {
  const found = trueTimes(keys, await callEach(link, keys, (key) => ['PEXPIRETIME', key]));
  await callEach(link, found, ({ name, time }) => ['PEXPIREAT', name, time, 'XX', 'LT']);
  return found.length;
}

/** Scans the hashes side by side, a page of each per round trip. */
async function restoreFields(link: Link, keys: readonly Buffer[]): Promise<number> {
  let count = 0;
  for (let open = keys.map((key) => ({ key, cursor: '0' })); open.length !== 0;) {
    const size = Math.ceil(PAGE / open.length);
    const replies = await callEach(link, open, ({ key, cursor }) => ['HSCAN', key, cursor, 'COUNT', size, 'NOVALUES']);
    const pages = open.map(({ key }, i) => {
      const [cursor, names] = replies[i] as Page;
      return { key, cursor: String(cursor), names };
    });
    const filled = pages.filter(({ names }) => names.length !== 0);
    const times = await callEach(link, filled, ({ key, names }) => [
      'HPEXPIRETIME',
      key,
      'FIELDS',
      names.length,
      ...names,
    ]);
    const found = filled.flatMap(({ key, names }, i) =>
      trueTimes(names, times[i] as Reply[]).map((field) => ({ key, ...field })),
    );
    await callEach(link, found, ({ key, name, time }) => ['HPEXPIREAT', key, time, 'XX', 'FIELDS', 1, name]);
    count += found.length;
    open = pages.filter(({ cursor }) => cursor !== '0');
  }
  return count;
}
