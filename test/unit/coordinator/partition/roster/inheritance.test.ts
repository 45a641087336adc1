/** An heir takes no bin that another group serves, and leaves none to a group whose keys may be old. */
import { expect, it } from 'vitest';
import { applyChange, type Change } from '../../../../../src/coordinator/partition/protocol/changes.js';
import { firstMap, mergeMaps, newGroup, withGroup } from '../../../../../src/coordinator/partition/protocol/map.js';
import { binRoutes, type GroupState } from '../../../../../src/coordinator/partition/protocol/state.js';
import { inherit } from '../../../../../src/coordinator/partition/roster/inheritance.js';
import type { Roster } from '../../../../../src/coordinator/partition/roster/roster.js';
import { ROUTE_HERE } from '../../../../../src/engine/layout/bins.js';

const [HEIR, LOST, OTHER] = ['0000000a', '0000000b', '0000000c'];
const BIN = 0;
const MOVE = { from: LOST, number: 1 };

class Log {
  state: GroupState;

  constructor(id: string, owner: string) {
    const map = [HEIR, LOST, OTHER].map(newGroup).reduce(withGroup, firstMap('cluster', 1, owner));
    this.state = { id, map, exports: 0, imports: 0, decided: {} };
  }

  async propose(change: Change) {
    const next = applyChange(this.state, change);
    if (typeof next === 'string') throw new Error(next);
    this.state = next;
  }

  get serves() {
    return binRoutes(this.state, this.state.map)[BIN] === ROUTE_HERE;
  }
}

/** The heir has heard nothing of what `other` has logged. */
async function inheritBeside(other: Log, owner: string): Promise<Log> {
  const log = new Log(HEIR, owner);
  let heard = log.state.map;
  const fence = async (_: string, lost: readonly string[]) => {
    await other.propose({ type: 'fence', lost });
    heard = mergeMaps(heard, other.state.map);
  };
  const ports = { log, map: () => heard, fence, knowsAllGroups: () => true, purge: async () => {} };
  await inherit(ports, { number: 2, lost: [LOST] } as Roster);
  return log;
}

it.each([true, false])(
  'gives a bin one owner when a lost group was sending it; accepted first: %s',
  async (isFirst) => {
    const other = new Log(OTHER, LOST);
    await other.propose({ type: 'import', ...MOVE, bins: [BIN], epoch: 3 });
    if (isFirst) await other.propose({ type: 'accept', ...MOVE });
    const heir = await inheritBeside(other, LOST);
    await other.propose({ type: 'accept', ...MOVE });
    expect([heir.serves, other.serves]).toEqual([!isFirst, isFirst]);
  },
);

it.each([true, false])(
  'keeps a bin that was on its way to a lost group only if unsealed; sealed: %s',
  async (isSealed) => {
    const other = new Log(OTHER, OTHER);
    await other.propose({ type: 'export', number: 1, to: LOST, bins: [BIN] });
    await other.propose({ type: 'close', number: 1 });
    if (isSealed) await other.propose({ type: 'seal', number: 1 });
    const heir = await inheritBeside(other, OTHER);
    await other.propose({ type: 'learn', map: heir.state.map });
    expect([heir.serves, other.serves]).toEqual([isSealed, !isSealed]);
  },
);
