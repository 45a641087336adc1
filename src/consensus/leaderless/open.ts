/** Opens the leaderless database of a node that has one. */

import type { LockOptions } from '../../base/files/lock/lock-directory.js';
import type { SharedClock } from '../../rings/shared-clock.js';
import { NodeDisk } from '../log/node-disk.js';
import type { ConsensusTask } from '../settings.js';
import { openRegisters } from './files/registers.js';
import type { ServiceParts } from './service.js';

export type Leaderless = Pick<ServiceParts, 'database' | 'registers' | 'machine'>;

export async function openLeaderless(
  { settings: { leaderless }, module }: Pick<ConsensusTask, 'settings' | 'module'>,
  lock: LockOptions,
  clock: SharedClock,
  wake: () => void,
): Promise<Leaderless | undefined> {
  if (leaderless === undefined) return undefined;
  const { database, directory, maxBytes } = leaderless;
  // Imported lazily: the module loads the Lua compiler, which would slow the start of servers that do not need it.
  const { ValueMachine } = await import('./values/machine.js');
  const disk = await NodeDisk.open(directory, lock);
  return new Promise((resolve, reject) => {
    openRegisters(disk, { module, maxBytes, wake }, (failure, registers) => {
      if (registers === undefined) {
        disk.close();
        reject(failure);
        return;
      }
      resolve({ database, registers, machine: new ValueMachine({ module, clock, isFull: () => registers.isFull }) });
    });
  });
}

/** Why a node with these settings must not serve a log whose leaderless database is `database`. */
export function problemWithDatabase(
  database: number | undefined,
  { leaderless }: ConsensusTask['settings'],
): string | undefined {
  if (database === undefined || database === leaderless?.database) return undefined;
  return `database ${database} of this data is leaderless: start with --leaderless-database ${database}`;
}
