/** By how many shards the data of a log has been kept: a server that begins with it needs as many. */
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

/** What a log begins with is short. */
const READ_BYTES = 64 * 1024;

/** The machine, and what lies on its disk. */
export function machineWithData(): Machine {
  return { ...thisMachine(), keptShards };
}

/** Undefined where there is no log, or none that can be read: whoever opens it says why. */
function keptShards({ dir, appenddirname, snapshotDirname }: Config): number | undefined {
  try {
    return inFirstSegment(join(dir, appenddirname)) ?? inSnapshot(join(dir, snapshotDirname));
  } catch {
    return undefined;
  }
}

/** The log's first entry says it, as long as it is there. */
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

/** Snapshots say it where the beginning of the log has been removed. */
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
