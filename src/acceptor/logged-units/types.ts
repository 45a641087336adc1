/** What the files of this folder share. */
import type { Failure } from '../../message/value.js';
import type { ScriptResult, ScriptRun } from '../../script/run.js';
import type { UnitParts } from '../atomic/parts.js';
import type { ScriptTask } from '../atomic/script-task.js';
import type { Client } from '../clients/client.js';
import type { ClusterParts } from '../cluster/parts.js';
import type { Environment } from '../environment.js';
import type { RequestParts } from '../internal/parts.js';
import type { SchedulingParts } from '../scheduling/parts.js';
import type { ScriptParts } from '../scripts/scripts.js';
import type { StatsParts } from '../stats/parts.js';
import type { WatchParts } from '../transaction/parts.js';
import type { Watcher } from '../transaction/watches.js';
import type { AcceptorReply } from '../turn/acceptor-requests.js';

export type Parts = Environment &
  RequestParts &
  SchedulingParts &
  UnitParts &
  ScriptParts &
  WatchParts &
  Pick<StatsParts & ClusterParts, 'stats' | 'replication'>;

/** The JSON of a SETTINGS record. One that no script follows may have only `stringMax` (message/string-max.ts). */
export type Settings = Pick<ScriptRun & ScriptTask, 'user' | 'conditions' | 'limits'> & { readonly stringMax?: number };

export type PartResult = AcceptorReply | ScriptResult | Failure;

/** A result for each part; null if a watched key has changed; or why the log has not confirmed the unit. */
export type Outcome = readonly PartResult[] | null | Failure;

/** A proposed unit or guard whose client waits on this node. */
export interface Awaited {
  readonly client: Client;
  /** For a guard: the watches that it continues. */
  readonly watcher?: Watcher;
  readonly isMonitored?: boolean;
  settle(outcome: Outcome, micros: number): void;
}
