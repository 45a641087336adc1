/** Saving, loading and the log as commands see them. snapshot/ and server/durability/ implement this. */

export interface PersistenceParts {
  readonly saves: Saving;
  readonly loads: Loading;
  readonly logKeeping: () => LogKeeping;
}

export interface Saving {
  /** No other save may be running. Rejects with the reason for a failure. */
  save(): Promise<unknown>;
  /** Called after FLUSHALL, so that a restart does not bring the keys back. */
  emptied(): Promise<void>;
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
  /** Milliseconds since 1970. */
  readonly since: number;
  /** What the rest may take, in seconds. */
  readonly secondsLeft: number;
}

/** How a server comes to keep a log while it runs, or ceases to. */
export interface LogKeeping {
  /**
   * Changes options, and settles when there is a log, or none, as they say. Rejects with a ConfigError if that can't be: then all is as
   * it was. `change` returns what takes it back.
   */
  follow(change: () => () => void): Promise<void>;
  /** Writes a log that has all data of this moment, although none is kept. */
  write(): Promise<void>;
  /** Whether it is being written, and why that failed the last time; '' if it has not. */
  readonly isWriting: boolean;
  readonly problem: string;
}
