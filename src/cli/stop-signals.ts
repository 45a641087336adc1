/**
 * Handles SIGTERM and SIGINT. The first signal starts a graceful shutdown (shutdown.ts). A second one exits without
 * waiting for clients, but only repeated SIGINTs interrupt a save.
 */
import type { Config } from '../config/index.js';
import type { Logger } from '../logger/index.js';
import type { Server } from '../server/server.js';
import { EXIT_RUNTIME } from './fail.js';

export interface StopSignalsOptions {
  readonly config: () => Config;
  readonly log: Logger;
  /** Exits the process, by re-raising `signal` if it is given and has an effect. */
  readonly leave: (exitCode: number, signal?: NodeJS.Signals) => void;
}

/** The number of SIGINTs during a save that abort it. */
const INSISTING = 2;

export class StopSignals {
  readonly #options: StopSignalsOptions;
  #server: Server | undefined;
  #insisted = 0;

  constructor(options: StopSignalsOptions) {
    this.#options = options;
    process.on('SIGTERM', (signal) => this.#take(signal));
    process.on('SIGINT', (signal) => this.#take(signal));
  }

  /** Enables graceful shutdown. Until this is called, a signal exits at once. */
  started(server: Server): void {
    this.#server = server;
  }

  #take(signal: NodeJS.Signals): void {
    const { log, leave, config } = this.#options;
    if (this.#server === undefined) {
      log.warning(`Received ${signal} while starting: ending at once, the files stay as they are`);
      leave(0, signal);
    } else if (!this.#server.isStopping) {
      const { shutdownOnSigint, shutdownOnSigterm } = config();
      this.stop(`Received ${signal}`, signal === 'SIGINT' ? shutdownOnSigint : shutdownOnSigterm);
    } else if (!this.#server.isKeeping) {
      log.warning(`Received ${signal} again: ending at once`);
      leave(EXIT_RUNTIME);
    } else if (signal === 'SIGINT' && ++this.#insisted === INSISTING) {
      log.warning('Received SIGINT again: ending at once, WITHOUT the data that was being saved');
      leave(EXIT_RUNTIME);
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
    const { log, leave } = this.#options;
    const server = this.#server as Server;
    this.#insisted = 0;
    log.notice(`${why}: finishing what was received`);
    const isForced = flags.includes('force');
    const saves = flags.includes('save') ? { saves: true } : flags.includes('nosave') ? { saves: false } : {};
    void server.stop({ ...saves, isForced, isHurried: flags.includes('now') }).then((problem) => {
      if (server.isStopping) {
        if (problem !== undefined) log.warning(`The data was not saved: ${problem}`);
        log.notice('Bye');
        leave(problem === undefined ? 0 : EXIT_RUNTIME);
      }
    });
  }
}
