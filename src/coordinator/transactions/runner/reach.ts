/** How far a script's calls reach in a partitioned cluster (partition/routing/cross-slot.ts). */
import { slotOfText } from '../../../base/slots.js';
import { NO_SLOT, SEVERAL_SLOTS, slotOfRequest } from '../../../config/commands/request-slot.js';
import type { Command } from '../../../config/commands/table.js';
import { TEXTS } from '../../../config/commands/texts.js';
import { BINS } from '../../../engine/layout/bins.js';
import type { Engine } from '../../../shards/wasm/engine.js';
import { binOf } from '../../partition/protocol/map.js';
import { MAY_REACH, reachRefusal } from '../../partition/routing/refusals.js';
import { Abort } from '../session/abort.js';
import type { Reply } from '../session/contract.js';
import type { Session } from '../session/session.js';
import { CONFINED, UNDIVIDED } from './flags.js';
import type { ScriptRun } from './run.js';

/** Whether it is an engine command on whole databases, such as SCAN. */
export const coversDatabase = ({ keys, place }: Command): boolean => keys.length === 0 && place === 'shard';

export const coversEveryDatabase = ({ name }: Command): boolean => name === 'flushall' || name === 'swapdb';

const ownsBin = ({ engines }: Session, bin: number): boolean => (engines[0] as Engine).exports.ownsBin(bin) !== 0;

/** Any other database lies in one group, and counts as one slot. */
const coversSeveralSlots = (command: Command, database: number): boolean =>
  database === 0 || coversEveryDatabase(command);

/** For a command that `coversDatabase`. */
export function seesOnlyPart(session: Session, command: Command): boolean {
  return coversSeveralSlots(command, session.database) || !ownsBin(session, binOf(session.database, 0));
}

function slotOfCall(command: Command, args: readonly string[], database: number): number {
  if (command.place === 'anywhere') return NO_SLOT;
  if (coversDatabase(command)) return coversSeveralSlots(command, database) ? SEVERAL_SLOTS : 0;
  const bytes = MAY_REACH.includes(command.name) ? args.map((arg) => Buffer.from(arg, 'latin1')) : undefined;
  if (bytes !== undefined && reachRefusal(command, bytes, database) !== undefined) return SEVERAL_SLOTS;
  return database === 0 ? slotOfRequest(command, args) : 0;
}

export function isNotOwned({ bytes, start, end }: Reply): boolean {
  const text = TEXTS.NOT_OWNED_IN_SCRIPT;
  return end - start === text.length && bytes.toString('latin1', start, end) === text;
}

/**
 * For a call whose reply `isNotOwned`. Aborts the run if the key has moved since the script was routed or checked, so that
 * it is not left half done. Where keys are divided, an undeclared key of another group is the script's own error.
 */
export function abortIfMoved(run: ScriptRun, { database }: Session, command: Command, args: readonly string[]): void {
  const slot = slotOfCall(command, args, database);
  if ((run.flags & CONFINED) !== 0) throw new Abort(`bin ${binOf(database, slot)}`);
  const isDeclared = database === run.database && run.keys.some((key) => database !== 0 || slotOfText(key) === slot);
  if (isDeclared || (run.flags & UNDIVIDED) !== 0) throw new Abort('moved');
}

/** For an UNDIVIDED run's command that `coversDatabase`, which would leave out the moved keys without an error. */
export function abortIfAnyMoved(session: Session): void {
  for (let bin = 0; bin < BINS; bin++) if (!ownsBin(session, bin)) throw new Abort('moved');
}

/** Keeps a run to the slot of its declared keys, or else to that of its first call. */
export class Confinement {
  #database: number;
  #slot = NO_SLOT;

  constructor({ keys, database }: ScriptRun) {
    this.#database = database;
    if (keys[0] !== undefined) this.#slot = database === 0 ? slotOfText(keys[0]) : 0;
  }

  /** Aborts the run unless this engine command may be called. */
  check(session: Session, command: Command, args: readonly string[]): void {
    const { database } = session;
    const slot = slotOfCall(command, args, database);
    if (slot === NO_SLOT || (slot === this.#slot && database === this.#database)) return;
    if (slot === SEVERAL_SLOTS || this.#slot !== NO_SLOT) throw new Abort('slots');
    if (!ownsBin(session, binOf(database, slot))) throw new Abort(`bin ${binOf(database, slot)}`);
    this.#slot = slot;
    this.#database = database;
  }
}
