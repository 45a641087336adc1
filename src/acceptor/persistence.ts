/** Saving, loading and the log as commands see them. snapshot/ and lifecycle/durability/ implement this. */

export interface PersistenceParts {
  readonly saves: Saving;
  readonly loads: Loading;
  /** Takes a snapshot that can be read until `use` has settled. It does not count as a save. */
  readonly withSnapshot: (signal: AbortSignal, use: (download: Download) => Promise<void>) => Promise<void>;
  readonly logControl: () => LogControl;
}

export interface Download {
  /** Undefined if the snapshot is still being taken. */
  readonly size: number | undefined;
  readonly chunks: AsyncIterable<Buffer>;
}

/** A snapshot's contents other than keys, as of the instant that the snapshot shows. */
export interface Cut {
  /** Aux fields that describe the cut. */
  readonly aux: Readonly<Record<string, string>>;
  /** The sources of the function libraries. */
  readonly libraries: readonly string[];
}

export interface Saving {
  /** No other save may be running. Rejects with the reason for a failure. */
  save(): Promise<unknown>;
  /** Called after FLUSHALL, so that a restart does not bring the data back. */
  afterFlush(): Promise<void>;
  /** Puts off the saves that no command asks for until `replace` has replaced all data. */
  replacing(replace: () => Promise<void>): Promise<void>;
  readonly isSaving: boolean;
  readonly progress: SaveProgress;
  /** Changes since the last successful save. */
  readonly unsaved: number;
  /** Unix milliseconds of the last successful save, or of the server's start. */
  readonly lastSave: number;
  /** Outcome, duration and peak extra memory of the last attempt. */
  readonly isOk: boolean;
  readonly lastMs: number | undefined;
  readonly lastExtraBytes: number;
  /** Successful saves since the start. */
  readonly count: number;
}

export interface SaveProgress {
  /** -1 while no save runs. */
  readonly ms: number;
  readonly keys: number;
  readonly keysInAll: number;
  readonly extraBytes: number;
}

export interface Loading {
  readonly current: LoadingStatus | undefined;
  /** Keys of the last file that were loaded, and that were skipped as expired. */
  readonly keys: number;
  readonly expired: number;
}

export interface LoadingStatus {
  readonly bytes: number;
  readonly totalBytes: number;
  /** Start time, in Unix milliseconds. */
  readonly since: number;
  /** An estimate. */
  readonly secondsLeft: number;
}

/** Turns the log on or off at run time. */
export interface LogControl {
  /**
   * Applies a configuration change, and resolves once the log is on or off accordingly. `change` returns its undo
   * function. On failure, rolls back and rejects with a ConfigError.
   */
  follow(change: () => () => void): Promise<void>;
  /** Writes a one-off log with the current data while the log is off. */
  write(): Promise<void>;
  /** DEBUG RELOAD: loads the saved file, after writing it if `saves`. Rejects if the log is on. */
  reload(saves: boolean): Promise<void>;
  /** Whether a log is being written, and the error of the last attempt ('' if none). */
  readonly isWriting: boolean;
  readonly problem: string;
  /** The snapshots of the logs that have ended since startup. */
  readonly rewrites: number;
}
