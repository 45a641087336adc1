/** The PID file, which exists while the server runs. */
import { unlinkSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { type Config, resolveOutputPath, systemErrorText } from '../config/index.js';
import type { Logger } from '../logger/index.js';

/** A relative path is written both in `dir` and in the working directory. */
export class PidFile {
  readonly #written: string[] = [];

  /** Failure is only a warning: stock config files name paths that only root can write. */
  write(config: Config, log: Logger): void {
    const { pidfile } = config;
    if (pidfile === '') return;
    try {
      for (const place of new Set([resolveOutputPath(config, pidfile), resolve(pidfile)])) {
        writeFileSync(place, `${process.pid}\n`);
        this.#written.push(place);
      }
    } catch (error) {
      if (this.#written.length === 0) log.warning(`can't write pidfile ${pidfile}: ${systemErrorText(error)}`);
    }
  }

  remove(): void {
    for (const place of this.#written) {
      try {
        unlinkSync(place);
      } catch {
        // Already removed.
      }
    }
  }
}
