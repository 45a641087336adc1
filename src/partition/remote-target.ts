/** The target of a move, reached over a link. handlers/partition/moves.ts answers on the other side. */
import type { GroupId } from './protocol/map.js';
import { checkMap } from './protocol/parse.js';
import type { Target } from './protocol/ports.js';
import type { Environment } from '../acceptor/environment.js';
import type { Word } from '../clients/in-process/request-writer.js';
import type { Links } from './links/links.js';

/** Beginning may first have to delete the keys of an earlier attempt. */
const BEGIN_MS = 60_000;
/** Clients wait meanwhile. */
const DECIDE_MS = 2000;

export function remoteTarget({ now }: Environment, links: Links, group: GroupId, prepare: () => Promise<void>): Target {
  const call = (purpose: string, words: readonly Word[], timeoutMs?: number) =>
    links.callGroup(group, ['GROUP', ...words], { purpose, ...(timeoutMs === undefined ? {} : { timeoutMs }) });
  return {
    begin: async ({ from, number, epoch, bins }) => {
      const token = Number(await call('move', ['IMPORT', from, number, epoch, ...bins], BEGIN_MS));
      await prepare();
      return token;
    },
    load: async (token, chunk) => void (await call('move', ['LOAD', token, chunk])),
    decide: async ({ from, number }, accepts) => {
      const words = accepts ? ['ACCEPT', from, number, Math.ceil(now())] : ['REFUSE', from, number];
      // A refusal must not queue behind the chunk that has failed.
      return checkMap(JSON.parse(String(await call(accepts ? 'move' : 'refuse', words, DECIDE_MS))));
    },
  };
}
