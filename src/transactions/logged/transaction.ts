/** A transaction as it goes through the log: only the commands that use data, with nothing left to look up. */

import type { Client } from '../../clients/client.js';
import type { Watcher } from '../../clients/watcher.js';
import type { TransactionPart } from '../scripts/dry-run.js';
import type { InPlace } from './types.js';

export interface LoggedTransaction {
  readonly client: Client;
  readonly parts: readonly TransactionPart[];
  /** It has not been checked yet. */
  readonly watcher: Watcher | undefined;
  readonly inPlace?: InPlace | undefined;
}
