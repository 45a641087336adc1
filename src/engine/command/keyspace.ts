/** DBSIZE, FLUSHDB, FLUSHALL, SWAPDB, RANDOMKEY. */
import { journalDatabases } from "../atomic/journal";
import { ASYNC, SYNC, wordOf } from "../base/words";
import { randomItemOf } from "../eviction/policy";
import { DATABASE_OUT_OF_RANGE, INVALID_FIRST_DATABASE, INVALID_SECOND_DATABASE } from "../generated/texts";
import { swap } from "../keyspace/databases";
import { flush } from "../keyspace/flush";
import { keyLength, keyOf } from "../keyspace/item";
import { DATABASES_MAX } from "../layout/placement";
import { STAT_DIRTY } from "../layout/stats";
import { countMany } from "../stats";
import { hasExpired } from "../value/value";
import { signalAll } from "../wait/signal";
import { countSwap } from "../watch/touch";
import { bulk, integer, nil, ok } from "../wire/resp";
import { isInteger, lastInteger } from "./arguments";
import { argc, database, firstArg, logicalDatabase, nextArg, now, root, selectDatabase } from "./context";
import { error, syntaxError } from "./errors";
import { databaseLimit } from "./logged";

/** RANDOMKEY skips at most this many expired keys. */
const EXPIRED_TRIES: u32 = 100;

export function dbsize(): void {
  integer(root.keys);
}

export function flushdb(): void {
  if (!readFlushMode()) return;
  countMany(STAT_DIRTY, flush(logicalDatabase));
  selectDatabase(logicalDatabase);
  signalAll();
  ok();
}

export function flushall(): void {
  if (!readFlushMode()) return;
  for (let i: u32 = 0; i < DATABASES_MAX; i++) countMany(STAT_DIRTY, flush(i));
  selectDatabase(logicalDatabase);
  signalAll();
  ok();
}

/** ASYNC and SYNC are the same here: emptying takes no time, and freeing is always done in the background. */
function readFlushMode(): bool {
  if (argc == 0) return true;
  const word = wordOf(firstArg);
  if (argc == 1 && (word == ASYNC || word == SYNC)) return true;
  syntaxError();
  return false;
}

export function swapdb(): void {
  if (!isInteger(firstArg)) {
    error(INVALID_FIRST_DATABASE);
    return;
  }
  const a = <u64>lastInteger();
  if (!isInteger(nextArg(firstArg))) {
    error(INVALID_SECOND_DATABASE);
    return;
  }
  const b = <u64>lastInteger();
  if (a >= databaseLimit() || b >= databaseLimit()) {
    error(DATABASE_OUT_OF_RANGE);
    return;
  }
  journalDatabases();
  swap(<u32>a, <u32>b);
  countSwap(<u32>a, <u32>b);
  selectDatabase(logicalDatabase);
  signalAll();
  ok();
}

export function randomkey(): void {
  for (let i: u32 = 0; i < EXPIRED_TRIES; i++) {
    const item = randomItemOf(database);
    if (item == 0) break;
    if (hasExpired(item, now)) continue;
    bulk(keyOf(item), keyLength(item));
    return;
  }
  nil();
}
