/** What a snapshot of all shards is begun and ended with (snapshot/). */
import { SNAPSHOT_UNFINISHED } from "../generated/texts";
import { cut, endSnapshot } from "../snapshot/copy-on-write";
import { ok } from "../wire/resp";
import { lastInteger, readInteger } from "./arguments";
import { firstArg, nextArg, now } from "./context";
import { error } from "./errors";

/** More than a shard's memory ever has to spare. */
const MOST: i64 = 0x80000000;

/**
 * `_begin-snapshot snapshot bytes`: from now on, what there is at this moment is written to pieces, which may take that many bytes. All
 * shards are to be given it at the same place of their order. `image` is any number but 0.
 */
export function beginSnapshotCommand(): void {
  if (!readInteger(firstArg)) return;
  const image = <u32>lastInteger();
  if (!readInteger(nextArg(firstArg))) return;
  if (cut(image, <u32>min(lastInteger(), MOST), now)) ok();
  else error(SNAPSHOT_UNFINISHED);
}

/** `_end-snapshot`: nobody looks at the snapshot's pieces any more, or wants more of them. */
export function endSnapshotCommand(): void {
  endSnapshot();
  ok();
}
