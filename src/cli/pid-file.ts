/** The PID file, which exists while the server runs. It may be another server's until this one has started. */
import { readFileSync, unlinkSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import type { Logger } from '../base/logger/index.js';
import { type Config, resolveOutputPath, systemErrorText } from '../config/index.js';

const CONTENT = `${process.pid}\n`;

/** A relative path is written both in `dir` and in the working directory. */
export class PidFile {
  readonly #name: string;
  readonly #places: ReadonlySet<string>;

  constructor(config: Config) {
    const { pidfile } = config;
    this.#name = pidfile;
    this.#places = new Set(pidfile === '' ? [] : [resolveOutputPath(config, pidfile), resolve(pidfile)]);
  }

  /** Writes the file unless it exists, so that a server with a long start can be signalled. */
  create(): void {
    for (const place of this.#places) {
      try {
        writeFileSync(place, CONTENT, { flag: 'wx' });
      } catch {
        // `write` tries again.
      }
    }
  }

  /** Call after the start. Failure is only a warning: stock config files name paths that only root can write. */
  write(log: Logger): void {
    let written = 0;
    try {
      for (const place of this.#places) {
        if (!isOwn(place)) writeFileSync(place, CONTENT);
        written++;
      }
    } catch (error) {
      if (written === 0)
        log.warning(`can't write pidfile ${this.#name}: ${systemErrorText(error)}`, {
          action: "set 'pidfile' to a path that this user may write",
        });
    }
  }

  remove(): void {
    for (const place of this.#places) {
      try {
        if (isOwn(place)) unlinkSync(place);
      } catch {
        // Already removed.
      }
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
