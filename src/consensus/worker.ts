/** Entry point of the consensus thread: opens the log and the registers, and starts the node (node.ts). */

import type { LockOptions } from '../base/files/lock/lock-directory.js';
import { isBug } from '../base/is-bug.js';
import type { ToConsensus } from '../rings/messages/consensus.js';
import { limitLitter } from '../shards/wasm/litter.js';
import { growYoungIfCostly } from '../shards/wasm/young-generation.js';
import { finishFirstSnapshot, forgetEnds } from './compaction/first-snapshot.js';
import { takeSaved } from './compaction/take-saved.js';
import { type Leaderless, openLeaderless } from './leaderless/open.js';
import { openLog } from './log/disk-log.js';
import type { LogError } from './log/log-error.js';
import { MemoryLog } from './log/memory-log.js';
import { NodeDisk } from './log/node-disk.js';
import { finishSuccession, SuccessorDisk } from './log/successor.js';
import { ConsensusNode } from './node.js';
import { firstVoters } from './propose/first-entry.js';
import type { SnapshotMeta } from './raft/entry.js';
import { lendsTail } from './settings.js';
import type { Successors } from './succession.js';
import { genesis, module, port, post, settings, sharedClock } from './task.js';

function fatal(error: Error): void {
  if (isBug(error)) throw error;
  post({ type: 'fatal', reason: error.message });
}

const lock: LockOptions = {
  onWait: (message) => post({ type: 'log', level: 'warning', message, fields: {} }),
  onLost: fatal,
};
let node: ConsensusNode | undefined;

const initial: SnapshotMeta = {
  index: 0,
  term: 0,
  membership: { voters: firstVoters(settings), outgoing: [], learners: [], learnersNext: [], autoLeave: true },
};

type Directories = readonly [log: NodeDisk, snapshotDisk: NodeDisk];

/** Opens and locks the directories, and loads the leaderless database if there is one. */
async function openDisks(): Promise<readonly [Directories, Leaderless | undefined]> {
  const disk = await NodeDisk.open(settings.directory, lock);
  let snapshotDisk: NodeDisk | undefined;
  try {
    snapshotDisk = await NodeDisk.open(settings.snapshotDirectory, lock);
    return [[disk, snapshotDisk], await openLeaderless({ settings, module }, lock, sharedClock, () => node?.wake())];
  } catch (error) {
    disk.close();
    snapshotDisk?.close();
    throw error;
  }
}

function start(directories: Directories, leaderless: Leaderless | undefined): void {
  finishSuccession(...directories);
  const successors: Successors | undefined = settings.successor && [
    new SuccessorDisk(directories[0]),
    new SuccessorDisk(directories[1]),
  ];
  const [disk, snapshotDisk] = successors ?? directories;
  const { clusterName: clusterId, segmentBytes, cacheBytes, fsync } = settings;
  const sync = fsync === 'always' ? 'always' : 'later';
  const mayBeSparse = sync === 'later' && !lendsTail(settings);
  const onFailure = (failure: LogError) => node?.logFailed(failure);
  openLog(
    disk,
    { clusterId, initial, segmentBytes, cacheBytes, sync, mayBeSparse, onFailure, later: setImmediate },
    (failure, log) => {
      if (log === undefined) {
        disk.close();
        snapshotDisk.close();
        fatal(failure as LogError);
        return;
      }
      const begin = (early: readonly ToConsensus[]) => {
        forgetEnds(snapshotDisk);
        node = new ConsensusNode(log, snapshotDisk, early, successors, leaderless);
      };
      const giveUp = (error: string) => {
        if (error !== '') fatal(new Error(error));
        log.close(() => snapshotDisk.close());
      };
      finishFirstSnapshot(log, snapshotDisk);
      const { hasSaved, isSavedNewer: isNewer } = settings;
      if (hasSaved)
        takeSaved({ port, log, snapshotDisk, membership: initial.membership, genesis, isNewer }, begin, giveUp);
      else begin([]);
    },
  );
}

growYoungIfCostly();
limitLitter(2 * settings.bufferBytes);
if (settings.isDiskless)
  node = new ConsensusNode(new MemoryLog(initial, settings.cacheBytes), undefined, [], undefined, undefined);
else openDisks().then((opened) => start(...opened), fatal);
