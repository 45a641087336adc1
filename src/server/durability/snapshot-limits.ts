/** Tells the consensus thread when to compact the log, as the options and the group's state change. */
import type { Environment } from '../../acceptor/environment.js';
import type { GroupReplica } from '../../acceptor/groups/replica.js';
import type { ToConsensus } from '../../message/consensus.js';

/** Imported keys make the data grow with the log. A snapshot would save no space, and slow the move and its clients. */
const IMPORTING_TIMES = 8;

/** Returns functions that end this. */
export function followSnapshotLimits(
  config: Environment['config'],
  group: Pick<GroupReplica, 'state' | 'onChange'>,
  post: (message: ToConsensus) => void,
): (() => void)[] {
  let isImporting = false;
  const send = (): void => {
    const { autoAofRewriteMinSize: minSize, autoAofRewritePercentage: percentage } = config.current;
    post({ type: 'snapshot-limits', minBytes: isImporting ? IMPORTING_TIMES * minSize : minSize, percentage });
  };
  return [
    config.on('auto-aof-rewrite-min-size', () => queueMicrotask(send)),
    config.on('auto-aof-rewrite-percentage', () => queueMicrotask(send)),
    group.onChange(() => {
      if (isImporting === (group.state?.incoming !== undefined)) return;
      isImporting = !isImporting;
      send();
    }),
  ];
}
