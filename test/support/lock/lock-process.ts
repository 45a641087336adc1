/** A child process that locks a directory and holds the lock until it is killed. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import type { Owner } from '../../../src/base/files/lock/owner.js';

const BUILT = new URL('../../../dist/base/files/lock/lock-directory.js', import.meta.url);

export class LockProcess {
  readonly #child: ChildProcess;

  private constructor(child: ChildProcess) {
    this.#child = child;
  }

  /** `here` overrides the identity stored in the lock. `within` is a wrapper command. */
  static async start(
    directory: string,
    here: Partial<Owner> = {},
    within: readonly string[] = [],
  ): Promise<LockProcess> {
    const script = `
      const { lockDirectory } = await import(${JSON.stringify(BUILT)});
      await lockDirectory(${JSON.stringify(directory)}, { here: ${JSON.stringify(here)} });
      console.log('has it');
      setInterval(() => {}, 1000);`;
    const [program = '', ...args] = [...within, process.execPath, '--input-type=module', '-e', script];
    const child = spawn(program, args, {
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    await once(child.stdout, 'data');
    return new LockProcess(child);
  }

  get pid(): number {
    return this.#child.pid as number;
  }

  /** Simulates a crash. */
  async kill(): Promise<void> {
    if (this.#child.exitCode !== null || this.#child.signalCode !== null) return;
    this.#child.kill('SIGKILL');
    await once(this.#child, 'exit');
  }
}
