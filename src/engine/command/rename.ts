/** RENAME, RENAMENX, COPY, MOVE. The first three continue in copy-key.ts. */
import { journalNewKey } from "../unit/journal";
import { isJournaling } from "../unit/records";
import { equalBytes } from "../base/bytes";
import { DB, REPLACE, wordOf } from "../base/words";
import { confinesToBins } from "../bins/table";
import { thisShard } from "../cross-shard/remote";
import { changeDatabase } from "../eviction/queues";
import { hasFieldTimer } from "../expiry/field-timer";
import { RENAME } from "../generated/commands";
import {
  COPY_ACROSS_BINS, DATABASE_OUT_OF_RANGE, MOVE_ACROSS_BINS, NO_SUCH_KEY, SAME_OBJECT,
} from "../generated/texts";
import { insert, remove } from "../index/table";
import { physicalOf, rootOf } from "../keyspace/databases";
import { hasTagSet } from "../keyspace/extension";
import { flagsOf, VOLATILE } from "../keyspace/item";
import { find, lastSlot, noteChange, removeHiddenLease } from "../keyspace/keys";
import { NOTE_MOVE_FROM, NOTE_MOVE_TO, NOTE_NEW } from "../layout/note";
import { noteBytes } from "../notify";
import { noteForIndexes } from "../search/follow";
import { preserve } from "../snapshot/copy-on-write";
import { attachCopy, copyTagSet } from "../tags/copy";
import { releaseTagSet } from "../tags/tag-set";
import { signalKey } from "../wait/signal";
import { boolean, ok } from "../wire/resp";
import { lastInteger, readInteger } from "./arguments";
import { argc, argData, argLength, command, database, firstArg, hash, logicalDatabase, nextArg, root } from "./context";
import { copyKey } from "./copy-key";
import { error, outOfMemory, syntaxError } from "./errors";
import { findKey } from "./key";
import { databaseLimit } from "./logged";

export function rename(): void {
  const target = nextArg(firstArg);
  const same = argLength(target) == argLength(firstArg)
    && equalBytes(argData(target), argData(firstArg), argLength(target));
  if (same) {
    if (findKey() == 0) error(NO_SUCH_KEY);
    else if (command == RENAME) ok();
    else boolean(false);
    return;
  }
  copyKey(database, command == RENAME);
}

export function copy(): void {
  const target = nextArg(firstArg);
  let targetLogical = logicalDatabase;
  let replace = false;
  let arg = nextArg(target);
  for (let i: u32 = 2; i < argc; i++) {
    const word = wordOf(arg);
    if (word == REPLACE) {
      replace = true;
    } else if (word == DB && i + 1 < argc) {
      arg = nextArg(arg);
      i++;
      if (!readInteger(arg)) return;
      if (<u64>lastInteger() >= databaseLimit()) {
        error(DATABASE_OUT_OF_RANGE);
        return;
      }
      targetLogical = <u32>lastInteger();
    } else {
      syntaxError();
      return;
    }
    arg = nextArg(arg);
  }
  const same = argLength(target) == argLength(firstArg)
    && equalBytes(argData(target), argData(firstArg), argLength(target));
  if (same && targetLogical == logicalDatabase) {
    error(SAME_OBJECT);
    return;
  }
  if (targetLogical != logicalDatabase && confinesToBins()) error(COPY_ACROSS_BINS);
  else copyKey(physicalOf(targetLogical), replace);
}

export function move(): void {
  const databaseArg = nextArg(firstArg);
  if (!readInteger(databaseArg)) return;
  if (<u64>lastInteger() >= databaseLimit()) {
    error(DATABASE_OUT_OF_RANGE);
    return;
  }
  const target = physicalOf(<u32>lastInteger());
  if (target == database) {
    error(SAME_OBJECT);
    return;
  }
  if (confinesToBins()) {
    error(MOVE_ACROSS_BINS);
    return;
  }
  const targetRoot = rootOf(target);
  const item = findKey();
  if (item == 0 || find(targetRoot, argData(firstArg), argLength(firstArg), hash) != 0) {
    boolean(false);
    return;
  }
  removeHiddenLease(targetRoot, argData(firstArg), argLength(firstArg), hash);
  const tags = hasTagSet(item) ? copyTagSet(thisShard(), item, target) : null;
  if ((hasTagSet(item) && tags == null) || insert(targetRoot, item, hash) == 0) {
    releaseTagSet(tags);
    outOfMemory();
    return;
  }
  findKey();
  remove(root, lastSlot(), hash);
  preserve(item);
  if (isJournaling()) journalNewKey(item, target, hash);
  changeDatabase(item, target);
  noteForIndexes(item);
  if (tags != null) attachCopy(item, tags);
  if ((flagsOf(item) & VOLATILE) != 0) {
    root.volatileKeys--;
    targetRoot.volatileKeys++;
  }
  if (hasFieldTimer(item)) {
    root.expiringHashes--;
    targetRoot.expiringHashes++;
  }
  noteBytes(NOTE_NEW, target, argData(firstArg), argLength(firstArg));
  signalKey(firstArg);
  noteChange(NOTE_MOVE_FROM);
  noteBytes(NOTE_MOVE_TO, target, argData(firstArg), argLength(firstArg));
  boolean(true);
}
