import { unlinkSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { type Config, placeToWrite, systemErrorText } from '../config/index.js';
import type { Logger } from '../logger/index.js';

/** The file that holds the process id while the server runs. A relative path also names one in the working directory. */
export class PidFile {
  readonly #written: string[] = [];

  /** What can't be written is no reason not to serve: stock configurations name places that only root may write to. */
  write(config: Config, log: Logger): void {
    const { pidfile } = config;
    if (pidfile === '') return;
    try {
      for (const place of new Set([placeToWrite(config, pidfile), resolve(pidfile)])) {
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
        // Somebody else has removed it.
      }
    }
  }
}
