/** Commands over `size` elements, an even number, with their data and replies. */

import type { Expected } from '../support/drive.js';
import { bulkReplyBytes } from '../support/requests.js';
import { type Fill, store, VALUE, VALUE_REPLY } from '../types/data.js';
import {
  arrayReply,
  ELEMENT_BYTES,
  element,
  membersByRank,
  scattered,
  storeLists,
  storeSortedSets,
} from '../types/ordered-data.js';

interface LongCommand {
  readonly name: string;
  readonly args: string;
  readonly fill: Fill;
  /** Lazy, because an exact reply is tens of megabytes. */
  readonly reply: () => Expected;
}

export function longCommands(size: number): LongCommand[] {
  const one = { keys: 1, size, nameBytes: ELEMENT_BYTES };
  const names = size * bulkReplyBytes(ELEMENT_BYTES);
  return [
    {
      name: 'HGETALL',
      args: 'hash:0',
      fill: (server) => store(server, { ...one, prefix: 'hash:', value: VALUE }),
      reply: () => ({ type: '*', bytes: `*${2 * size}\r\n`.length + names + size * VALUE_REPLY.length }),
    },
    {
      name: 'SMEMBERS',
      args: 'set:0',
      fill: (server) => store(server, { ...one, prefix: 'set:' }),
      reply: () => ({ type: '*', bytes: `*${size}\r\n`.length + names }),
    },
    {
      name: 'SUNIONSTORE',
      args: 'union low:0 high:0',
      fill: async (server) => {
        await store(server, { ...one, prefix: 'low:', size: size / 2 });
        await store(server, { ...one, prefix: 'high:', size: size / 2, first: size / 2 });
      },
      reply: () => `:${size}\r\n`,
    },
    {
      name: 'LRANGE',
      args: 'list:0 0 -1',
      fill: (server) => storeLists(server, { prefix: 'list:', keys: 1, size }),
      reply: () => arrayReply(size, element),
    },
    {
      name: 'ZRANGEBYSCORE',
      args: 'board:0 -inf +inf',
      fill: (server) => storeSortedSets(server, { prefix: 'board:', keys: 1, size }),
      reply: () => arrayReply(size, membersByRank(size)),
    },
    {
      name: 'SORT',
      args: 'numbers:0',
      fill: (server) => storeLists(server, { prefix: 'numbers:', keys: 1, size }, (i) => String(scattered(i, size))),
      reply: () => arrayReply(size, String),
    },
    {
      name: 'ZUNIONSTORE',
      args: 'union 2 low:0 high:0',
      fill: async (server) => {
        await storeSortedSets(server, { prefix: 'low:', keys: 1, size: size / 2 });
        await storeSortedSets(server, { prefix: 'high:', keys: 1, size: size / 2 }, size / 2);
      },
      reply: () => `:${size}\r\n`,
    },
  ];
}
