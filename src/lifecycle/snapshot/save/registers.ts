/** Puts the keys of the leaderless database into a saved file. They are not in the shards, and not part of the cut. */

import type { Logger } from '../../../base/logger/index.js';
import { headOfPage, SAVED_PAGE } from '../../../consensus/leaderless/values/saved-page.js';
import type { Leaderless } from '../../../coordinator/leaderless/leaderless.js';
import type { RegisterPages } from './messages.js';

/** For one save. Undefined if the server has no registers. */
export function registerPages(leaderless: Leaderless, log: Pick<Logger, 'warning'>): RegisterPages | undefined {
  if (!leaderless.hasRegisters) return undefined;
  let rank = 0;
  const next = async () => {
    const page = await leaderless.ask({ key: undefined, args: [SAVED_PAGE, String(rank)], protocol: 2, isRead: true });
    if (page[0] === '-') throw new Error(page.slice(1, -2));
    const head = headOfPage(page);
    if (head.isStale) {
      const action = 'save again when most nodes are running';
      log.warning("The leaderless database is not available: this node's own copy is saved, which may be old", {
        action,
      });
    }
    rank = head.next;
    return page;
  };
  return { database: leaderless.database as number, next };
}
