/** Load statistics for INFO: the progress of the current load and the result of the last one. */
import type { Loading, LoadingStatus } from '../../../acceptor/persistence.js';
import type { LoadedSnapshot } from './load.js';
import type { LoadProgress } from './messages.js';

const NOTHING: LoadProgress = { bytes: 0, totalBytes: 0, keys: 0 };

export class Loads implements Loading {
  readonly #now: () => number;
  #since = 0;
  #progress: LoadProgress | undefined;
  /** Key counts of the last load. */
  keys = 0;
  expired = 0;

  constructor(now: () => number) {
    this.#now = now;
  }

  get current(): LoadingStatus | undefined {
    if (this.#progress === undefined) return undefined;
    const { bytes, totalBytes } = this.#progress;
    const seconds = (this.#now() - this.#since) / 1000;
    const secondsLeft = bytes === 0 ? 0 : Math.round((seconds * (totalBytes - bytes)) / bytes);
    return { ...this.#progress, since: this.#since, secondsLeft };
  }

  /** Runs `load`, recording its progress and result. */
  async track(
    load: (onProgress: (progress: LoadProgress) => void) => Promise<LoadedSnapshot>,
  ): Promise<LoadedSnapshot> {
    this.#since = this.#now();
    this.#progress = NOTHING;
    try {
      const snapshot = await load((progress) => {
        this.#progress = progress;
      });
      this.keys = snapshot.keys;
      this.expired = snapshot.expired;
      return snapshot;
    } finally {
      this.#progress = undefined;
    }
  }
}
