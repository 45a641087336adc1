/** `server.faults`: checks the arguments, within the program's sandbox. Next: lifecycle/faults/faults.ts. */

import type { Faults } from './controls.js';
import { despiteFakeTicks } from './fake-ticks.js';
import { checkOptionNames } from './option-names.js';
import { msOf } from './span.js';
import type { StartedNode } from './start-node.js';

/** `rethrow` gets the errors from outside the sandbox. */
export function faultsOf({ server, faults }: StartedNode, rethrow: (error: unknown) => never): Faults {
  const open = (): typeof faults => {
    if (server.isStopping) throw new Error('the server is closed');
    return faults;
  };
  const setDown = async (isDown: boolean) => despiteFakeTicks(open().setDown(isDown)).catch(rethrow);
  return {
    down: () => setDown(true),
    up: () => setDown(false),
    dropConnections: () => open().dropConnections(),
    delay: (span) => open().delay(msOf(span)),
    failNext: (error = 'ERR simulated failure', options = {}) => {
      checkOptionNames(options, { command: true, times: true });
      const { command, times = 1 } = options;
      if (typeof error !== 'string' || !/^[^\r\n]+$/.test(error))
        throw new TypeError("the error must be one line of text, such as 'LOADING not yet'");
      if (!(times >= 1 && Math.floor(times) === times))
        throw new RangeError('times must be a positive integer or Infinity');
      if (command !== undefined && typeof command !== 'string') throw new TypeError('command must be a name');
      if (!open().failNext(error, command, times)) throw new RangeError(`there is no command '${command}'`);
    },
    crossSlot: (isOn = true) => open().crossSlot(isOn),
    clear: async () => {
      open().clear();
      await setDown(false);
    },
  };
}
