/** Keeps several chunks on their way. For one caller at a time. Once a chunk has failed, every call rejects. */
import { SendWindow } from '../../../base/send-window.js';

export class Pipeline {
  readonly #sendWindow = new SendWindow();
  readonly #elapsed: () => number;
  /** None of them rejects. */
  readonly #running = new Set<Promise<void>>();
  #failure: Error | undefined;

  constructor(elapsed: () => number) {
    this.#elapsed = elapsed;
  }

  get bytes(): number {
    return this.#sendWindow.bytes;
  }

  /** Resolves once there was room, and `send` has been called. */
  async add(bytes: number, send: () => Promise<void>): Promise<void> {
    await this.#until(() => this.#sendWindow.hasRoom);
    const flight = this.#sendWindow.send(bytes, this.#elapsed());
    const running: Promise<void> = send()
      .catch((error: Error) => {
        this.#failure ??= error;
      })
      .then(() => {
        this.#sendWindow.confirm(flight, this.#elapsed());
        this.#running.delete(running);
      });
    this.#running.add(running);
  }

  /** Resolves once all chunks have succeeded. */
  settle(): Promise<void> {
    return this.#until(() => this.#running.size === 0);
  }

  async #until(holds: () => boolean): Promise<void> {
    while (this.#failure === undefined && !holds()) await Promise.race(this.#running);
    if (this.#failure !== undefined) throw this.#failure;
  }
}
