/** DELMATCH: SCAN and UNLINK through a client of the server's own, so it covers all groups and stalls nobody. */

import { performance } from 'node:perf_hooks';
import { refusalOf } from '../../../acceptor/acl/check.js';
import type { Answer, CommandContext } from '../../../acceptor/clients/handler.js';
import { InProcessClient } from '../../../acceptor/clients/in-process/client.js';
import type { InProcessParts } from '../../../acceptor/clients/in-process/connection.js';
import type { Word } from '../../../acceptor/clients/in-process/request-writer.js';
import { type Command, commandByName } from '../../../config/commands/table.js';
import { ownCall } from './own-call.js';

/** Keys that one step looks at. */
const PAGE_KEYS = 256;
/** Deletions in flight. With a log, each page would otherwise wait for a commit. */
const PAGES_IN_FLIGHT = 16;
const UNLINK = commandByName('unlink') as Command;

export function deleteMatching(context: CommandContext<InProcessParts>): Promise<Answer> {
  const { server, connection, args } = context;
  const { user } = connection;
  const mayDelete = (key: Buffer): boolean =>
    user === undefined || user.isUnrestricted || refusalOf(user, UNLINK, [key]) === undefined;
  return deleteScanned(
    context,
    server.acceptor.records.database(connection),
    ['MATCH', args[0] as Uint8Array],
    mayDelete,
  );
}

/** Deletes the keys that SCAN finds with the options `filter`, and that are `chosen`. Resolves to their number. */
export async function deleteScanned(
  context: CommandContext<InProcessParts>,
  database: number,
  filter: readonly Word[],
  chosen: (key: Buffer) => boolean,
): Promise<number> {
  const { server, command } = context;
  const since = performance.now();
  const options = { database, name: command.name, isOwn: true };
  const [scanner, deleter] = [new InProcessClient(server, options), new InProcessClient(server, options)];
  let deleted = 0;
  try {
    let cursor = '0';
    do {
      const deletions: Promise<unknown>[] = [];
      do {
        const page = await ownCall(scanner, ['SCAN', cursor, ...filter, 'COUNT', PAGE_KEYS]);
        const [next, found] = page as [Buffer, Buffer[]];
        const keys = found.filter(chosen);
        cursor = String(next);
        if (keys.length !== 0) deletions.push(ownCall(deleter, ['UNLINK', ...keys]).catch((error: unknown) => error));
      } while (cursor !== '0' && deletions.length < PAGES_IN_FLIGHT);
      for (const result of await Promise.all(deletions)) {
        if (typeof result !== 'number') throw result;
        deleted += result;
      }
    } while (cursor !== '0');
    return deleted;
  } finally {
    context.waited = (context.waited ?? 0) + performance.now() - since;
    void scanner.close();
    void deleter.close();
  }
}
