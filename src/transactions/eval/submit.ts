/** Where every run of a client's EVAL or FCALL starts. Next: scripts/executor.ts or logged/requests.ts. */

import type { ClusterParts } from '../../cluster/parts.js';
import type { LoggedUnitParts } from '../logged/logged-units.js';
import type { UnitParts } from '../parts.js';
import type { ScriptRequest } from '../scripts/task.js';

export type SubmitParts = UnitParts & LoggedUnitParts & ClusterParts;

export function submitScript(server: SubmitParts, request: ScriptRequest): void {
  if (server.replication() === undefined) server.executor.submit(request);
  else server.loggedUnits.requests.script(request);
}
