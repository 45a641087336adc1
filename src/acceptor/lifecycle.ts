/** The running server as a whole: its identity, addresses and shutdown. lifecycle/server.ts provides it. */

export interface Lifecycle {
  /** `elapsed()` at the start. */
  readonly since: number;
  /** 40 hexadecimal digits, new for each run. */
  readonly runId: string;
  /** RESP listening addresses, without and with TLS. */
  readonly addresses: () => readonly Address[];
  readonly tlsAddresses: () => readonly Address[];
  /** The Unix socket's path, if one is open. */
  readonly socketPath: () => string | undefined;
  /** The number of connections of each running I/O thread. */
  readonly ioThreads: () => readonly number[];
  /** The server has been told to stop. It may still serve. */
  readonly isLeaving: () => boolean;
  /** The shutdown has begun. */
  readonly isStopping: () => boolean;
  /** How many shards were restarted, and how many emptied, after a crash. */
  readonly recoveries: () => Recoveries;
  /** Stops the server as SIGTERM would. Resolves only if it keeps running because the data can't be saved. */
  readonly shutDown: (how: ShutdownOptions) => Promise<void>;
  /** Cancels a shutdown. Returns false if there is none that can still be cancelled. */
  readonly abortShutDown: () => boolean;
  /** Returns unused shard memory to the operating system. */
  readonly purge: () => Promise<void>;
}

interface Recoveries {
  readonly restarts: number;
  readonly emptied: number;
}

export interface ShutdownOptions {
  /** Whether to save a snapshot first. By default, only if save points are configured. */
  readonly saves?: boolean;
  /** Shut down even if saving fails. */
  readonly isForced?: boolean;
  /** Do not wait for clients. */
  readonly isHurried?: boolean;
  /** First wait for load balancers and for the cluster (lifecycle/linger.ts), unless it is hurried. */
  readonly lingers?: boolean;
}

export interface Address {
  readonly host: string;
  readonly port: number;
}
