/**
 * Handles the signals that stop a server. The first starts a graceful shutdown (shutdown.ts). A second one exits without
 * waiting for clients, or only ends the waiting if there is data to save. Only repeated SIGINTs interrupt a save.
 */

import type { Logger } from '../base/logger/index.js';
import type { Config } from '../config/index.js';
import { isDiskless } from '../config/machine/shard-memory.js';
import type { Server } from '../lifecycle/server.js';
import { EXIT_RUNTIME } from './fail.js';
import { onStopSignal, STOP_SIGNALS } from './shared/signals.js';

export interface StopSignalsOptions {
  readonly config: () => Config;
  readonly log: Logger;
  /** Exits the process, by re-raising `signal` if it is given and has an effect. */
  readonly exit: (exitCode: number, signal?: NodeJS.Signals) => void;
}

/** The number of SIGINTs during a save that abort it. */
const SIGINTS_TO_ABORT = 2;
/** The others would end a server without its save: Ctrl-\, a container's power failure, and a limit on CPU time. */
const SIGNALS: readonly NodeJS.Signals[] = [...STOP_SIGNALS, 'SIGQUIT', 'SIGPWR', 'SIGXCPU'];

export class StopSignals {
  readonly #options: StopSignalsOptions;
  #server: Server | undefined;
  #sigints = 0;

  constructor(options: StopSignalsOptions) {
    this.#options = options;
    onStopSignal((signal) => this.#onSignal(signal), SIGNALS);
  }

  /** Enables graceful shutdown. Without a server, a signal exits at once. */
  started(server: Server): void {
    this.#server = server;
  }

  #onSignal(signal: NodeJS.Signals): void {
    const { log, exit, config } = this.#options;
    if (this.#server === undefined) {
      log.warning(`Received ${signal} while starting: ending at once, the files stay as they are`);
      exit(0, signal);
    } else if (!this.#server.isStopping) {
      const { shutdownOnSigint, shutdownOnSigterm } = config();
      this.stop(`Received ${signal}`, signal === 'SIGINT' ? shutdownOnSigint : shutdownOnSigterm);
    } else if (!isDiskless(config()) && this.#server.hurry()) {
      log.warning(`Received ${signal} again: stopping without waiting`);
    } else if (!this.#server.isPersisting) {
      log.warning(`Received ${signal} again: ending at once`);
      exit(EXIT_RUNTIME);
    } else if (signal === 'SIGINT' && ++this.#sigints === SIGINTS_TO_ABORT) {
      log.warning('Received SIGINT again: ending at once, WITHOUT the data that was being saved');
      exit(EXIT_RUNTIME);
    } else {
      const hint = signal === 'SIGINT' ? '; once more ends without it' : '';
      log.warning(`Received ${signal} again: the data is being saved${hint}`);
    }
  }

  /** Called when npm has exited. The shutdown is forced, because no operator is left to react to a failed save. */
  abandoned(): void {
    if (this.#server === undefined) process.kill(process.pid, 'SIGTERM');
    else if (!this.#server.isStopping) this.stop('npm has ended', ['force']);
  }

  /** Shuts down gracefully. `flags` are as in the `shutdown-on-...` options. */
  stop(why: string, flags: Config['shutdownOnSigterm']): void {
    const { log, exit } = this.#options;
    const server = this.#server as Server;
    this.#sigints = 0;
    log.notice(`${why}: finishing what was received`);
    const isForced = flags.includes('force');
    const saves = flags.includes('save') ? { saves: true } : flags.includes('nosave') ? { saves: false } : {};
    void server.stop({ ...saves, isForced, isHurried: flags.includes('now'), lingers: true }).then((problem) => {
      if (server.isStopping) {
        if (problem !== undefined) log.warning(`The data was not saved: ${problem}`);
        log.notice('Bye');
        exit(problem === undefined ? 0 : EXIT_RUNTIME);
      }
    });
  }
}
