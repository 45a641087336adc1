/**
 * Runs a logged script whose journal does not fit into a shard. Other nodes may have more room, so it must end as it does
 * there. Without a journal it cannot be rolled back, so it first runs on a copy of that shard. That shows whether it
 * exceeds a limit.
 */
import { freemem } from 'node:os';
import { MIB, PAGE } from '../../../../engine/layout/memory.js';
import { collectGarbage } from '../../../../shards/wasm/collect-garbage.js';
import { Engine } from '../../../../shards/wasm/engine.js';
import { reserveMemory } from '../../../../shards/wasm/memory.js';
import { copyEngine } from '../../../../shards/wasm/move.js';
import { Session } from '../../session/session.js';
import type { Done } from './messages.js';

/** What the machine must have free beside a copy. */
const SPARE_BYTES = 512 * MIB;

export interface Rehearsed {
  readonly module: WebAssembly.Module;
  /** The script has just been rolled back on it, for lack of memory. */
  readonly session: Session;
  /** Begins the unit and runs the script. */
  readonly attempt: (session: Session) => Done['result'];
}

/** Leaves no trace on the shards that are no copies. */
class Rehearsal extends Session {
  /** A command has not fit even without the journal, so the script has seen an error that other nodes may not. */
  hasLostWrite = false;

  override commit(): void {
    this.rollback();
  }

  override rollback(): void {
    this.hasLostWrite ||= this.engines.some(({ exports }) => exports.logFailures() !== 0);
    super.rollback();
  }
}

/** The caller ends the session. */
export function runRehearsed(script: Rehearsed): Done['result'] {
  const { session, attempt } = script;
  const full = new Set([session.fullShard]);
  session.end(true);
  let result: Done['result'] | undefined;
  do {
    result = rehearse(script, full);
    collectGarbage();
  } while (result === 'full');
  if (typeof result === 'string') return result;
  const engines = session.engines.filter((_, shard) => result === undefined || full.has(shard));
  for (const { exports } of engines) exports.setDropsJournal(true);
  result = attempt(session);
  for (const { exports } of engines) exports.setDropsJournal(false);
  return result;
}

/** Returns undefined if the outcome stays unknown. With 'full', it has added a shard to `full`. */
function rehearse({ module, session, attempt }: Rehearsed, full: Set<number>): Done['result'] | undefined {
  const engines = [...session.engines];
  for (const shard of full) {
    const copy = copyOfShard(module, engines[shard] as Engine);
    if (copy === undefined) return undefined;
    copy.exports.setDropsJournal(true);
    engines[shard] = copy;
  }
  const rehearsal = new Rehearsal(engines, session.host);
  const result = attempt(rehearsal);
  rehearsal.end(true);
  if (result === 'full') full.add(rehearsal.fullShard);
  return rehearsal.hasLostWrite ? undefined : result;
}

/** Undefined if the machine has no memory for it. */
function copyOfShard(module: WebAssembly.Module, engine: Engine): Engine | undefined {
  const free = process.availableMemory?.() ?? freemem();
  if ((engine.exports.usedPages() >>> 0) * PAGE + SPARE_BYTES > free) return undefined;
  try {
    const memory = reserveMemory();
    copyEngine(engine, memory);
    return new Engine(module, memory);
  } catch (error) {
    if (error instanceof RangeError) return undefined;
    throw error;
  }
}
