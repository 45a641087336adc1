/** The job of a JSON command. With one key it takes effect as of its start, when it pins the document. */
import { TreeJob } from "../../../value/tree-jobs";

@unmanaged
export class JsonJob extends TreeJob {
  coroutine: usize;
  /** The memory of the key's value, of whatever type. */
  valueBytes: u32;
  /** JSON.MGET: the keys that its attempt at once has counted as hits or misses. */
  countedKeys: u32;
  /** The options of `_edit`. */
  newExpiry: i64;
  replaces: bool;
}

/** The running one. */
export let job: JsonJob = changetype<JsonJob>(0);

export function useJob(address: usize): void {
  job = changetype<JsonJob>(address);
}
