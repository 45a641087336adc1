/** Measures the size of some keys by bin, for the estimates of partition/data/census.ts. */
import { lastInteger, readInteger } from "../command/arguments";
import { firstArg, logicalDatabase, root } from "../command/context";
import { bytesOfItem } from "../command/object";
import { isCold, stubOf } from "../disk/stub";
import { BINS } from "../layout/bins";
import { SCRATCH_TEXT } from "../layout/memory";
import { WEIGHT_ENTRY } from "../layout/transfer";
import { array, bulk, integer } from "../wire/resp";
import { listed, listedItem, listSegment } from "./list";
import { binOfItem } from "./table";

const KEYS_PER_STEP: u32 = 1536;
const SEGMENTS_PER_STEP: u32 = 16;

/**
 * `_weigh prefix`: visits the next keys of the database in the order of their hashes, which makes them a random sample.
 * Replies with the next prefix, 0 at the end, and a WEIGHT_ENTRY for each bin.
 */
export function weighCommand(): void {
  if (!readInteger(firstArg)) return;
  let prefix = <u32>lastInteger();
  memory.fill(SCRATCH_TEXT, 0, BINS * WEIGHT_ENTRY);
  for (let keys: u32 = 0, segments: u32 = 0; keys < KEYS_PER_STEP && segments < SEGMENTS_PER_STEP; segments++) {
    prefix = listSegment(root, prefix);
    for (let i: u32 = 0; i < listed; i++) {
      const item = listedItem(i);
      const entry = SCRATCH_TEXT + binOfItem(logicalDatabase, item) * WEIGHT_ENTRY;
      store<f64>(entry, load<f64>(entry) + 1);
      store<f64>(entry, load<f64>(entry, 8) + <f64>bytesOfItem(item), 8);
      if (isCold(item)) store<f64>(entry, load<f64>(entry, 16) + <f64>stubOf(item).bytes, 16);
    }
    keys += listed;
    if (prefix == 0) break;
  }
  array(2);
  integer(prefix);
  bulk(SCRATCH_TEXT, BINS * WEIGHT_ENTRY);
}
