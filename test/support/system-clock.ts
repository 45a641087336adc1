/** Skews the wall clock of server processes, and can change the skew while they run. */
import { mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const PRELOAD = new URL('./system-clock.mjs', import.meta.url);

export class SystemClock {
  readonly #directory = mkdtempSync(join(tmpdir(), 'ringshard-clock-'));
  readonly #file = join(this.#directory, 'ahead');
  /** Environment variables that make a server use this clock. */
  readonly env: Readonly<Record<string, string>> = {
    NODE_OPTIONS: `--import=${PRELOAD}`,
    CLOCK_FILE: this.#file,
  };

  constructor(aheadMs = 0) {
    this.set(aheadMs);
  }

  /** Sets how far the clock is ahead of real time. */
  set(aheadMs: number): void {
    const next = `${this.#file}.next`;
    writeFileSync(next, String(aheadMs));
    renameSync(next, this.#file);
  }

  remove(): void {
    rmSync(this.#directory, { recursive: true, force: true });
  }
}
