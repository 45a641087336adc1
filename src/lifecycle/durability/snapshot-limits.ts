/**
 * Tells the consensus thread when to compact the log. A group puts that off while bins move: a snapshot slows the move
 * and its clients, and saves little. The source's keys are about to go, and the target's data grows with its log.
 */
import type { Environment } from '../../acceptor/environment.js';
import type { GroupReplica } from '../../coordinator/partition/replica.js';
import type { ToConsensus } from '../../rings/messages/consensus.js';

const MOVING_TIMES = { minBytes: 8, percentage: 2 };
/** Longer than the pause between two moves. */
const CALM_MS = 5000;

/** Returns functions that end this. */
export function followSnapshotLimits(
  config: Environment['config'],
  group: Pick<GroupReplica, 'state' | 'onChange'>,
  post: (message: ToConsensus) => void,
): (() => void)[] {
  let isPutOff = false;
  let calm: NodeJS.Timeout | undefined;
  const send = (): void => {
    const { autoAofRewriteMinSize: minBytes, autoAofRewritePercentage: percentage, logReplayTime } = config.current;
    const times = isPutOff ? MOVING_TIMES : { minBytes: 1, percentage: 1 };
    post({
      type: 'snapshot-limits',
      minBytes: times.minBytes * minBytes,
      percentage: times.percentage * percentage,
      replayMs: times.minBytes * logReplayTime,
    });
  };
  const putOff = (on: boolean): void => {
    clearTimeout(calm);
    calm = undefined;
    if (on === isPutOff) return;
    isPutOff = on;
    send();
  };
  return [
    config.on('auto-aof-rewrite-min-size', () => queueMicrotask(send)),
    config.on('auto-aof-rewrite-percentage', () => queueMicrotask(send)),
    config.on('log-replay-time', () => queueMicrotask(send)),
    group.onChange(() => {
      if ((group.state?.incoming ?? group.state?.outgoing) !== undefined) putOff(true);
      else if (isPutOff) calm ??= setTimeout(putOff, CALM_MS, false).unref();
    }),
    () => clearTimeout(calm),
  ];
}
