/**
 * The server's function libraries (docs/guide/scripts.md). They are data: snapshots contain them, and with a log only
 * its entries change them. Every change takes effect in one step, or not at all.
 */

import { SerialQueue } from '../../../acceptor/scheduling/serial-queue.js';
import { Failure } from '../../../rings/messages/value.js';
import { type Library, SOURCE_BYTES_MAX, TOO_MUCH_SOURCE } from '../runner/libraries/library.js';
import type { Code } from '../runner/run.js';
import type { Inspected, LogLine } from './inspect.js';
import { Inspector } from './inspector.js';

export interface FunctionParts {
  readonly libraries: Libraries;
}

interface StoredFunction {
  readonly functionName: string;
  readonly flags: number;
  readonly code: Code;
  readonly library: Library;
}

/** What happens to existing libraries: a clash of names is an error; those that clash go; all go. */
export type Policy = 'append' | 'replace' | 'flush';

export class Libraries {
  readonly #inspector = new Inspector();
  readonly #libraries = new Map<string, Library>();
  /** By name in lower case. */
  readonly #functions = new Map<string, StoredFunction>();
  /** Clients' libraries are inspected one at a time, so that one from the log waits for at most one of them. */
  readonly queue = new SerialQueue();
  /** Total size of the sources. */
  bytes = 0;
  /** Number of changes by commands, for save points. */
  changes = 0;

  get count(): number {
    return this.#libraries.size;
  }

  get functionCount(): number {
    return this.#functions.size;
  }

  /** A copy, oldest first. */
  get all(): Library[] {
    return [...this.#libraries.values()];
  }

  get sources(): string[] {
    return this.all.map(({ code }) => code.source);
  }

  has(name: string): boolean {
    return this.#libraries.has(name);
  }

  /** Finds a function, ignoring case. */
  find(name: string): StoredFunction | undefined {
    return this.#functions.get(name) ?? this.#functions.get(name.toLowerCase());
  }

  /** Turns sources into libraries without adding them. */
  async inspect(input: Inspected, log?: LogLine): Promise<readonly Library[] | Failure> {
    const report = await this.#inspector.inspect(input);
    for (const line of report.lines) log?.(...line);
    return 'error' in report ? new Failure(`ERR ${Buffer.from(report.error, 'latin1')}`) : report.libraries;
  }

  /** Adds all of the libraries, or returns an error. */
  add(added: readonly Library[], policy: Policy): Failure | undefined {
    const problem = this.#problemWith(added, policy);
    if (problem !== undefined) return new Failure(`ERR ${problem}`);
    if (policy === 'flush') this.clear();
    for (const { name } of added) this.delete(name);
    for (const library of added) {
      this.#libraries.set(library.name, library);
      this.bytes += library.code.source.length;
      for (const { name, flags } of library.functions) {
        this.#functions.set(name.toLowerCase(), { functionName: name, flags, code: library.code, library });
      }
    }
    return undefined;
  }

  #problemWith(added: readonly Library[], policy: Policy): string | undefined {
    const keeps = policy !== 'flush';
    const names = new Set<string>();
    let bytes = keeps ? this.bytes : 0;
    for (const { name, code } of added) {
      const old = keeps ? this.#libraries.get(name) : undefined;
      if (names.has(name) || (old !== undefined && policy === 'append')) return `Library ${name} already exists`;
      names.add(name);
      bytes += code.source.length - (old?.code.source.length ?? 0);
    }
    return bytes > SOURCE_BYTES_MAX ? TOO_MUCH_SOURCE : this.#clash(added, ({ name }) => keeps && !names.has(name));
  }

  /** The error if two libraries would have a function of the same name. */
  #clash(added: readonly Library[], stays: (old: Library) => boolean): string | undefined {
    const owners = new Map<string, Library>();
    for (const library of added) {
      for (const { name } of library.functions) {
        const old = this.find(name)?.library;
        const owner = old !== undefined && stays(old) ? old : owners.get(name.toLowerCase());
        if (owner !== undefined && owner !== library) return `Function ${name} already exists`;
        owners.set(name.toLowerCase(), library);
      }
    }
    return undefined;
  }

  /** Adds a library of a snapshot. Resolves to the reason if that is not possible. */
  async restore(source: string): Promise<string | undefined> {
    const found = await this.inspect([source]);
    return (found instanceof Failure ? found : this.add(found, 'append'))?.text.slice('ERR '.length);
  }

  /** Returns whether the library existed. */
  delete(name: string): boolean {
    const library = this.#libraries.get(name);
    if (library === undefined) return false;
    this.bytes -= library.code.source.length;
    for (const info of library.functions) this.#functions.delete(info.name.toLowerCase());
    return this.#libraries.delete(name);
  }

  clear(): void {
    this.#libraries.clear();
    this.#functions.clear();
    this.bytes = 0;
  }

  close(): Promise<void> {
    return this.#inspector.close();
  }
}
