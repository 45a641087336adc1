/** What the handler of a command that the acceptor answers is given. */
import type { Command } from '../../commands/table.js';
import type { LiveConfig } from '../../config/index.js';
import type { Logger } from '../../logger/index.js';
import type { Failure, Value } from '../../message/value.js';
import type { Loads } from '../../snapshot/load/loads.js';
import type { Saves } from '../../snapshot/save/saves.js';
import type { Access } from '../acl/access.js';
import type { Blocked } from '../clients/blocked.js';
import type { Client } from '../clients/client.js';
import type { Clients } from '../clients/clients.js';
import type { Pause } from '../clients/pause.js';
import type { Cluster } from '../cluster/cluster.js';
import type { Redirects } from '../cluster/redirects.js';
import type { Connection } from '../connection/connection.js';
import type { InternalRequests } from '../internal/internal-requests.js';
import type { KeyNotes } from '../key-events/key-notes.js';
import type { Posts } from '../pubsub/posts.js';
import type { Publisher } from '../pubsub/publisher.js';
import type { PubSub } from '../pubsub/registry.js';
import type { Replication } from '../replicated/replication.js';
import type { Gate } from '../scheduling/gate.js';
import type { LongChanges } from '../scheduling/long-changes.js';
import type { Slices } from '../scheduling/slices.js';
import type { Reference } from '../shards/reference.js';
import type { ShardPort } from '../shards/shard-port.js';
import type { Address } from '../sockets/listen-on.js';
import type { ClientMemory } from '../stats/client-memory.js';
import type { CommandStats } from '../stats/command-stats.js';
import type { Counters } from '../stats/counters.js';
import type { LatencyMonitor } from '../stats/latency-monitor.js';
import type { Sampler } from '../stats/sampler.js';
import type { SlowLog } from '../stats/slow-log.js';
import type { BigKeys } from '../stats/top-keys/big-keys.js';
import type { Tls } from '../tls/tls.js';
import type { Tracking } from '../tracking/tracking.js';
import type { Acceptor } from '../turn/acceptor.js';
import type { Dispatcher } from '../turn/dispatcher.js';

/** What whoever ends the server may say of it. */
export interface HowToEnd {
  /** Whether all is saved in a file before; undefined: if there are save points. */
  readonly saves?: boolean;
  /** It ends also if the data can't be saved. */
  readonly isForced?: boolean;
  /** No client is waited for. */
  readonly isHurried?: boolean;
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

/** Parts of the server that commands act on. */
export interface ServerParts {
  readonly config: LiveConfig;
  readonly log: Logger;
  readonly acceptor: Acceptor;
  readonly dispatcher: Dispatcher;
  readonly internal: InternalRequests;
  readonly ports: readonly ShardPort[];
  readonly clients: Clients;
  readonly clientMemory: ClientMemory;
  readonly access: Access;
  readonly stats: CommandStats;
  readonly slowLog: SlowLog;
  readonly latency: LatencyMonitor;
  readonly counters: Counters;
  readonly sampler: Sampler;
  readonly pause: Pause;
  readonly blocked: Blocked;
  readonly pubsub: PubSub;
  readonly posts: Posts;
  readonly keyNotes: KeyNotes;
  readonly tracking: Tracking;
  /** Undefined: nothing is kept beyond the process. */
  readonly replication: () => Replication | undefined;
  readonly publisher: Publisher;
  readonly bigKeys: BigKeys;
  readonly tls: Tls;
  readonly cluster: Cluster;
  readonly redirects: Redirects;
  readonly gate: Gate;
  readonly longChanges: LongChanges;
  readonly slices: Slices;
  readonly saves: Saves;
  readonly loads: Loads;
  /** Milliseconds since 1970, by the clock that keys expire by: it never goes back, but it may jump. */
  readonly now: () => number;
  /** What the system's clock says when `now` says `at`: for what is shown, and compared with times from elsewhere. */
  readonly shown: (at: number) => number;
  /** Milliseconds of a clock that nobody sets, from any point on: by this all is measured that lasts for a while. */
  readonly elapsed: () => number;
  /** What it said when the server started. */
  readonly since: number;
  /** 40 hexadecimal digits that are this run's alone. */
  readonly runId: string;
  /** Where it listens, without TLS and with it. */
  readonly addresses: () => readonly Address[];
  readonly tlsAddresses: () => readonly Address[];
  /** Whether the server is about to end. */
  readonly isStopping: () => boolean;
  /** Shards that were restarted, and that were emptied, after a crash. */
  readonly recoveries: () => { readonly restarts: number; readonly emptied: number };
  /** Ends the process as SIGTERM would. Resolves, if at all, when it does not end because the data can't be saved. */
  readonly shutDown: (how: HowToEnd) => Promise<void>;
  /** The server goes on after all, if that can still be; whether it can. */
  readonly abortShutDown: () => boolean;
  readonly logKeeping: () => LogKeeping;
  /** Gives memory back to the system that no data needs. */
  readonly purge: () => Promise<void>;
}

export interface CommandContext {
  readonly server: ServerParts;
  readonly client: Client;
  readonly connection: Connection;
  /** The command, or the subcommand that was named. */
  readonly command: Command;
  /** Arguments without the names. */
  readonly args: readonly Uint8Array[];
  /** Where the request lies in the acceptor's memory: who can do without `args`, which makes an object of each, is faster. */
  readonly frame?: number | undefined;
  /** The arguments as text. */
  readonly words: readonly string[];
  /** It is made because the log says so: on every node, at the time of its entry (acceptor/replicated). */
  readonly isLogged?: boolean;
  /** Milliseconds for which the client only waited: the command is not slow for that. A handler that waits sets it. */
  waited?: number;
}

/** Nothing is sent. */
export const NO_REPLY = Symbol('no reply');

/** A reply that is already protocol text, with long values where they lie. */
export class Pieces {
  readonly pieces: readonly (Buffer | Reference)[];
  constructor(pieces: readonly (Buffer | Reference)[]) {
    this.pieces = pieces;
  }
}

export type Answer = Value | Failure | Pieces | typeof NO_REPLY;

/** Answers a command, now or later; the client's next request waits until then. */
export type Handler = (context: CommandContext) => Answer | Promise<Answer>;

/** Handlers by the full names of their commands, such as `config|get`. */
export type Handlers = Readonly<Record<string, Handler>>;
