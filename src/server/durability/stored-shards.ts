/** Reads the shard count of an existing log. A server that resumes the log needs the same count. */
import { closeSync, openSync, readdirSync, readSync } from 'node:fs';
import { join } from 'node:path';
import { type Config, type Machine, thisMachine } from '../../config/index.js';
import { newestSnapshot } from '../../consensus/compaction/snapshot-store.js';
import { dataOf, ENTRY, readHead as readRecordHead } from '../../consensus/log/record.js';
import { readSegmentHeader, SEGMENT_HEADER_BYTES, segmentName } from '../../consensus/log/segment-header.js';
import { readGenesis } from '../../message/genesis.js';
import { ENTRY_KIND, LOG_GENESIS } from '../../message/log-entry.js';
import { readSharedState, STATE_FIELD } from '../../message/shared-state.js';
import { readHead } from '../../snapshot/load/head.js';
import { compileEngine } from '../../wasm/load.js';

/** Enough to include the genesis entry. */
const READ_BYTES = 64 * 1024;

/** Describes this machine, including the shard count stored on its disk. */
export function machineWithData(): Machine {
  return { ...thisMachine(), keptShards };
}

/** Undefined if there is no readable log. The error is reported later, when the log is opened. */
function keptShards({ dir, appenddirname, snapshotDirname }: Config): number | undefined {
  try {
    return inFirstSegment(join(dir, appenddirname)) ?? inSnapshot(join(dir, snapshotDirname));
  } catch {
    return undefined;
  }
}

/** Reads the count from the genesis entry, if the first segment still exists. */
function inFirstSegment(folder: string): number | undefined {
  const names = readdirSync(folder);
  if (!names.includes(segmentName(1))) return undefined;
  const bytes = beginningOf(join(folder, segmentName(1)));
  const { salt } = readSegmentHeader(bytes, folder);
  for (let at = SEGMENT_HEADER_BYTES; ; ) {
    const head = readRecordHead(bytes, at, salt);
    if (head === undefined || head.end > bytes.length) return undefined;
    const data = dataOf(bytes, at, head);
    if (head.type === ENTRY && data[ENTRY_KIND] === LOG_GENESIS) return readGenesis(data).shards;
    at = head.end;
  }
}

/** Reads the count from the newest snapshot, for a log that has been compacted. */
function inSnapshot(folder: string): number | undefined {
  const name = newestSnapshot(readdirSync(folder));
  if (name === undefined) return undefined;
  const state = readHead(compileEngine(), join(folder, name))[STATE_FIELD];
  return state === undefined ? undefined : readSharedState(Buffer.from(state).toString()).genesis.shards;
}

function beginningOf(path: string): Buffer {
  const fd = openSync(path, 'r');
  try {
    const bytes = Buffer.alloc(READ_BYTES);
    return bytes.subarray(0, readSync(fd, bytes));
  } finally {
    closeSync(fd);
  }
}
