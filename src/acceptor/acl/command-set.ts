/**
 * A bit set of command ids. Setting a command also sets its subcommands and the memcached commands that require
 * permission for it (specs/memcached.ts).
 */
import { COMMANDS, type Command } from '../../config/commands/table.js';
import { COMMAND_MAX } from '../../engine/layout/command.js';

const WORD_BITS = 32;
const WORDS = COMMAND_MAX / WORD_BITS;
const ALL_ONES = 0xffffffff;

/** Maps a command id to the ids of the memcached commands that require permission for it. */
const NEEDED_BY: ReadonlyMap<number, readonly number[]> = neededBy();

function neededBy(): Map<number, number[]> {
  const ids = new Map(COMMANDS.map(({ name, id }) => [name, id]));
  const found = new Map<number, number[]>();
  for (const { id, needs } of COMMANDS) {
    const needed = needs === undefined ? undefined : ids.get(needs);
    if (needed !== undefined) found.getOrInsert(needed, []).push(id);
  }
  return found;
}

/** Cache for `idsOf`, indexed by command id. An ACL file can have very many rules. */
const idsCache: (readonly number[] | undefined)[] = [];

function idsOf(command: Command): readonly number[] {
  idsCache[command.id] ??= [command, ...command.subcommands.values()].flatMap(({ id }) => [
    id,
    ...(NEEDED_BY.get(id) ?? []),
  ]);
  return idsCache[command.id] as readonly number[];
}

export class CommandSet {
  readonly words: Uint32Array;

  constructor(words: Uint32Array = new Uint32Array(WORDS)) {
    this.words = words;
  }

  clone(): CommandSet {
    return new CommandSet(this.words.slice());
  }

  has(id: number): boolean {
    return (((this.words[id >> 5] as number) >>> (id & 31)) & 1) !== 0;
  }

  add(id: number): void {
    this.words[id >> 5] = (this.words[id >> 5] as number) | (1 << (id & 31));
  }

  #remove(id: number): void {
    this.words[id >> 5] = (this.words[id >> 5] as number) & ~(1 << (id & 31));
  }

  /** Includes ids that no command uses yet. */
  setAll(on: boolean): void {
    this.words.fill(on ? ALL_ONES : 0);
  }

  get isFull(): boolean {
    return this.words.every((word) => word === ALL_ONES);
  }

  set(command: Command, on: boolean): void {
    for (const id of idsOf(command)) {
      if (on) this.add(id);
      else this.#remove(id);
    }
  }
}
