/** What is told of loading: the file that is being read, and the last one that was. */
import type { Loading, LoadingStatus } from '../../acceptor/persistence.js';
import type { LoadedSnapshot } from './load.js';
import type { LoadProgress } from './messages.js';

const NOTHING: LoadProgress = { bytes: 0, totalBytes: 0, keys: 0 };

export class Loads implements Loading {
  readonly #now: () => number;
  #since = 0;
  #progress: LoadProgress | undefined;
  /** Of the last file that was loaded. */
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

  /** Follows a load, which is given what takes its progress. */
  async follow(
    load: (onProgress: (progress: LoadProgress) => void) => Promise<LoadedSnapshot>,
  ): Promise<LoadedSnapshot> {
    this.#since = this.#now();
    this.#progress = NOTHING;
    try {
      const image = await load((progress) => {
        this.#progress = progress;
      });
      this.keys = image.keys;
      this.expired = image.expired;
      return image;
    } finally {
      this.#progress = undefined;
    }
  }
}
