/** The commands that a test wants refused: the next few, and those whose keys Redis Cluster would not take together. */
import type { CommandQueue } from '../../acceptor/connection/command-queue.js';
import type { Connection, Screen } from '../../acceptor/connection/connection.js';
import { commonSlot, NO_SLOT, SEVERAL_SLOTS, slotOfRequest } from '../../config/commands/request-slot.js';
import { type Command, commandByFullName } from '../../config/commands/table.js';
import { CROSS_SLOT, reachRefusal } from '../../coordinator/partition/routing/refusals.js';
import { Failure } from '../../rings/messages/value.js';

/** These fail only if they are named. */
const SPARED: ReadonlySet<string> = new Set([
  // Clients and other nodes send them by themselves.
  ...[
    'hello',
    'auth',
    'select',
    'client',
    'info',
    'command',
    'cluster',
    'sentinel',
    'role',
    'readonly',
    'group',
    'quit',
  ],
  // After a refused MULTI, a pipelined transaction's commands would run one by one.
  ...['multi', 'discard'],
]);

interface Planned {
  readonly error: Failure;
  readonly name: string | undefined;
  left: number;
}

export class Refusals implements Screen {
  hasSlotRules = false;
  readonly #planned = new Set<Planned>();
  /** The slot of each transaction's commands so far. */
  readonly #slots = new WeakMap<CommandQueue, number>();
  readonly #onUsedUp: () => void;

  constructor(onUsedUp: () => void) {
    this.#onUsedUp = onUsedUp;
  }

  get isEmpty(): boolean {
    return !this.hasSlotRules && this.#planned.size === 0;
  }

  /** Returns false if there is no such command. */
  plan(error: string, command: string | undefined, times: number): boolean {
    const name = command === undefined ? undefined : commandByFullName(command.replace(' ', '|'))?.name;
    if (command !== undefined && name === undefined) return false;
    this.#planned.add({ error: new Failure(error), name, left: times });
    return true;
  }

  clear(): void {
    this.hasSlotRules = false;
    this.#planned.clear();
  }

  refusal(connection: Connection, command: Command, args: readonly Uint8Array[]): Failure | undefined {
    const planned = this.#takePlanned(command);
    return planned ?? (this.hasSlotRules ? this.#slotRefusal(connection, command, args) : undefined);
  }

  #takePlanned({ name, container = name }: Command): Failure | undefined {
    for (const planned of this.#planned) {
      const matches = planned.name === undefined ? !SPARED.has(container) : [name, container].includes(planned.name);
      if (!matches) continue;
      if (--planned.left === 0) this.#planned.delete(planned);
      if (this.isEmpty) this.#onUsedUp();
      return planned.error;
    }
    return undefined;
  }

  #slotRefusal({ queue }: Connection, command: Command, args: readonly Uint8Array[]): Failure | undefined {
    const { name } = command;
    // Redis lets a client leave any shard channels together.
    if (name === 'sunsubscribe') return undefined;
    const queued = (queue && this.#slots.get(queue)) ?? NO_SLOT;
    const slot = name === 'exec' ? queued : slotOfRequest(command, args);
    if (slot === SEVERAL_SLOTS) return CROSS_SLOT;
    if (queue?.hasFailed === false && name !== 'watch') this.#slots.set(queue, commonSlot(queued, slot));
    return name === 'sort' || name === 'sort_ro' ? reachRefusal(command, args, 0) : undefined;
  }
}
