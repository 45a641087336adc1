/**
 * A burst of scripts on a single node. The acceptor appends to the log itself, so the entry is committed before the
 * journal closes. The changes then need no rollback and replay, and each script runs once. Whatever does not end this
 * way is left to queue.ts.
 */

import type { LogEnd } from '../../../../acceptor/replication/log-end.js';
import type { Mark } from '../../../../rings/messages/commit.js';
import type { Code, ScriptResult } from '../../runner/run.js';
import type { Execution } from '../../scheduler/execution.js';
import { DONE, type Progress } from '../../scheduler/unit.js';
import { ScriptBurst } from '../../scripts/script-burst.js';
import type { ScriptRequest } from '../../scripts/task.js';
import type { UpcomingKeys } from '../../scripts/upcoming-keys.js';
import type { Parts } from '../parts.js';
import type { WritingScripts } from '../writing-scripts.js';
import type { Recorder } from './recorder.js';
import type { WritesEntries } from './writes-entries.js';

export interface DirectParts {
  readonly server: Parts;
  readonly recorder: Recorder;
  readonly entries: WritesEntries;
  readonly writers: WritingScripts;
}

export class DirectBurst extends ScriptBurst {
  readonly #parts: DirectParts;
  readonly #end: LogEnd;
  #mark: Mark | undefined;
  /** The burst has written, and its entry is committed. */
  isLogged = false;

  constructor(parts: DirectParts, end: LogEnd, requests: readonly ScriptRequest[], keys: UpcomingKeys) {
    super(parts.server.executor, requests, keys);
    this.#parts = parts;
    this.#end = end;
    this.shards.fill(parts.server.ports.length);
  }

  override run(execution: Execution): Progress {
    const { recorder } = this.#parts;
    const { tail } = this.#end;
    if (tail?.tryTake() !== true) return DONE;
    try {
      this.#mark = recorder.begin(execution, this.client);
      return this.#mark === undefined ? DONE : super.run(execution);
    } finally {
      if (this.#mark !== undefined) recorder.end(execution, this.isLogged);
      tail.giveBack();
    }
  }

  protected override mayCommit(results: readonly ScriptResult[]): boolean {
    const { recorder, entries, writers } = this.#parts;
    const { recording } = recorder;
    const mark = this.#mark as Mark;
    const scripts: Code[] = [];
    for (let i = 0; i < results.length; i++) {
      const { run, isProbe } = this.requests[i] as ScriptRequest;
      const hasWritten = results[i]?.hasWritten === true;
      if (isProbe !== true) writers.note(run, hasWritten);
      if (hasWritten && run.functionName === undefined && !scripts.includes(run.code)) scripts.push(run.code);
    }
    if (recording.length === 0) return true;
    this.isLogged = this.#end.append(entries.write(mark, recording, recording.length, scripts), mark);
    if (this.isLogged) entries.adoptScripts(scripts);
    return this.isLogged;
  }
}
