/** The PID file, which exists while the server runs. It may be another server's until this one has started. */
import { readFileSync, unlinkSync, writeFileSync } from 'node:fs';
import type { Logger } from '../base/logger/index.js';
import { type Config, resolveOutputPath, systemErrorText } from '../config/index.js';

const CONTENT = `${process.pid}\n`;

export class PidFile {
  /** '' for none. */
  readonly #path: string;

  constructor(config: Config) {
    this.#path = resolveOutputPath(config, config.pidfile);
  }

  /** Writes the file unless it exists, so that a server with a long start can be signalled. */
  create(): void {
    try {
      if (this.#path !== '') writeFileSync(this.#path, CONTENT, { flag: 'wx' });
    } catch {
      // `write` tries again.
    }
  }

  /** Call after the start. Failure is only a warning: stock config files name paths that only root can write. */
  write(log: Logger): void {
    try {
      if (this.#path !== '' && !isOwn(this.#path)) writeFileSync(this.#path, CONTENT);
    } catch (error) {
      log.warning(`can't write pidfile ${this.#path}: ${systemErrorText(error)}`, {
        action: "set 'pidfile' to a path that this user may write",
      });
    }
  }

  remove(): void {
    try {
      if (isOwn(this.#path)) unlinkSync(this.#path);
    } catch {
      // Already removed.
    }
  }
}

function isOwn(place: string): boolean {
  try {
    return readFileSync(place, 'latin1') === CONTENT;
  } catch {
    return false;
  }
}
