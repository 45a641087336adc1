/** What the files of this folder share. */

import type { Environment } from '../../acceptor/environment.js';
import type { RequestParts } from '../../acceptor/internal/parts.js';
import type { SchedulingParts } from '../../acceptor/scheduling/parts.js';
import type { Work } from '../../acceptor/scheduling/work.js';
import type { AcceptorReply } from '../../acceptor/turn/acceptor-requests.js';
import type { BlockingParts } from '../../blocking/blocking.js';
import type { Client } from '../../clients/client.js';
import type { TrackingParts } from '../../clients/tracking/parts.js';
import type { Watcher } from '../../clients/watcher.js';
import type { ClusterParts } from '../../cluster/parts.js';
import type { Failure } from '../../message/value.js';
import type { StatsParts } from '../../stats/parts.js';
import type { UnitParts } from '../parts.js';
import type { ScriptResult, ScriptRun } from '../runner/run.js';
import type { ScriptParts } from '../scripts/scripts.js';
import type { ScriptTask } from '../scripts/task.js';
import type { WatchParts } from '../watches.js';

export type Parts = Environment &
  RequestParts &
  SchedulingParts &
  UnitParts &
  ScriptParts &
  WatchParts &
  BlockingParts &
  Pick<StatsParts & ClusterParts & TrackingParts, 'stats' | 'replication' | 'keyNotes'>;

/** The JSON of a SETTINGS record. One that no script follows may have only `stringMax` (message/string-max.ts). */
export type Settings = Pick<ScriptRun & ScriptTask, 'user' | 'conditions' | 'limits'> & { readonly stringMax?: number };

export type PartResult = AcceptorReply | ScriptResult | Failure;

/** A result for each part; null if a watched key has changed; or why the log has not confirmed the unit. */
export type Outcome = readonly PartResult[] | null | Failure;

/**
 * Runs the acceptor's commands of a transaction in their place, on its client's node. It is called before the first part,
 * and then with the result of each. All shards and the log wait meanwhile.
 */
export type InPlace = (result: PartResult | undefined) => Work<void>;

/** A proposed unit or guard whose client waits on this node. */
export interface Awaited {
  readonly client: Client;
  /** For a guard: the watches that it continues. */
  readonly watcher?: Watcher;
  readonly isMonitored?: boolean;
  readonly inPlace?: InPlace | undefined;
  settle(outcome: Outcome, micros: number): void;
}
