/** Where every run of a client's EVAL or FCALL starts. Next: ../../atomic/ladder.ts. */
import type { UnitParts } from '../../atomic/parts.js';
import type { ScriptRequest } from '../../atomic/script-task.js';

export type SubmitParts = UnitParts;

export function submitScript(server: SubmitParts, request: ScriptRequest): void {
  server.ladder.submit(request);
}
