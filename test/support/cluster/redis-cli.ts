/** Drives `redis-cli -c` through stdin. Its output mixes replies with connection messages. */
import { type ChildProcess, spawn } from 'node:child_process';
import { waitFor } from '../wait.js';

/** An ECHO that was lost with a connection is sent again after this time. */
const RETRY_MS = 500;

export class RedisCli {
  readonly #child: ChildProcess;
  #output = '';
  #marks = 0;

  constructor(port: number) {
    this.#child = spawn('redis-cli', ['-c', '-h', '127.0.0.1', '-p', String(port)], { stdio: 'pipe' });
    for (const stream of [this.#child.stdout, this.#child.stderr]) {
      stream?.on('data', (text: Buffer) => {
        this.#output += text.toString();
      });
    }
  }

  /** Returns all output for a request, using a following ECHO as the end marker. */
  async #ask(request: string): Promise<string> {
    this.#output = '';
    this.#child.stdin?.write(`${request}\n`);
    for (;;) {
      const mark = `mark-${++this.#marks}`;
      this.#child.stdin?.write(`ECHO ${mark}\n`);
      try {
        await waitFor(() => this.#output.includes(mark), RETRY_MS);
        return this.#output.slice(0, this.#output.search(/"?mark-/)).trim();
      } catch {
        // The marker was lost. Send another.
      }
    }
  }

  async set(key: string, value: string): Promise<void> {
    const said = await this.#ask(`SET ${key} ${value}`);
    if (said !== 'OK') throw new Error(said);
  }

  async get(key: string): Promise<string | null> {
    const said = await this.#ask(`GET ${key}`);
    if (/error|could not|CLUSTERDOWN|not connected/i.test(said)) throw new Error(said);
    return said === '' ? null : said;
  }

  end(): void {
    this.#child.kill();
  }
}
