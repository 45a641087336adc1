/** Runs the commands of one unit at a time, synchronously, on shards that this thread owns. */
import type { Command } from '../commands/table.js';
import type { KeyNote } from '../message/notes.js';
import type { MemoryViews } from '../wasm/copy.js';
import type { Engine } from '../wasm/engine.js';
import type { Argument, Reply, ReplySink, SessionHost, Unit } from './types.js';

export class Session {
  /** May change between commands. */
  database = 0;
  protocol = 2;
  /** Counts commands; with a log it is the low 28 bits of their versions. `begin` does not reset it. */
  sequence = 0;
  /** Whether `call` runs `denyoom` commands although memory is full. `begin` clears it, and the first write sets it. */
  allowsOom = false;
  /** The widest flush of the unit. The host must then invalidate tracked keys. */
  flushed: 'flushdb' | 'flushall' | undefined;
  nowMs = 0;

  constructor(readonly engines: readonly Engine[], readonly host: SessionHost) {}

  begin(_unit: Unit): void {}
  /** From here on, changes can be undone. Journals do not nest. */
  openJournal(): void {}
  /** Closes the journal and keeps the changes. */
  commit(): void {}
  /** Closes the journal and undoes its changes, notes and statistics. Also ends an interrupted command. */
  rollback(): void {}
  /** Leaves the shards. Returns notes and signals for `onKeyNotes`. `continues`: another session goes on, so evict nothing. */
  end(_continues = false): readonly KeyNote[] { return []; }
  /** Runs an engine command or subcommand with `args` from index `first` on. The caller has checked `command.arity`. */
  call(_command: Command, _args: readonly Argument[], _first: number): Reply { throw new Error('not built yet'); }
  /** One bounded step over consecutive engine frames. Returns the first unfinished frame: call again until it is `end`. */
  runFrames(_source: MemoryViews, _at: number, _end: number, _sink: ReplySink): number { throw new Error('not built yet'); }
  /** Whether no other command holds a key of these frames on this shard. */
  mayRun(_shard: number, _source: MemoryViews, _at: number, _end: number): boolean { return true; }
  /** False if the shard's memory is full and nothing can be evicted. */
  hasRoom(_shard: number): boolean { return true; }
}

/** Rolls back what a dead thread has left on a shard. Returns false if it died inside the engine. */
export function recoverShard(_engine: Engine): boolean { return true; }
