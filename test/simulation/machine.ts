/** The replicated state machine: registers with compare-and-set. Commands and snapshots are JSON. */
import { ENTRY_COMMANDS, type Entry } from '../../src/consensus/raft/entry.js';
import type { RegisterInput, RegisterOutput } from '../support/linearizable/models.js';

export interface Command {
  readonly key: string;
  readonly input: RegisterInput;
}

export function encodeCommand(command: Command): Uint8Array {
  return Buffer.from(JSON.stringify(command));
}

export class Machine {
  applied = 0;
  #values: Map<string, string> = new Map();

  apply({ index, kind, data }: Entry): RegisterOutput {
    this.applied = index;
    if (kind !== ENTRY_COMMANDS) return null;
    const { key, input }: Command = JSON.parse(Buffer.from(data).toString());
    const value = this.read(key);
    switch (input.op) {
      case 'get':
        return value;
      case 'set':
        this.#values.set(key, input.value);
        return true;
      case 'swap':
        this.#values.set(key, input.value);
        return value;
      case 'delete':
        this.#values.delete(key);
        return true;
      case 'cas':
        if (value !== input.expected) return false;
        this.#values.set(key, input.value);
        return true;
    }
  }

  read(key: string): string | null {
    return this.#values.get(key) ?? null;
  }

  /** A canonical encoding: equal states give equal text. */
  registers(): string {
    return JSON.stringify([...this.#values].sort());
  }

  save(): Uint8Array {
    return Buffer.from(this.registers());
  }

  restore(index: number, data: Uint8Array): void {
    this.applied = index;
    this.#values = new Map(JSON.parse(Buffer.from(data).toString()));
  }
}
