/** Options for Lua scripts and functions. */

import { INT_MAX, integer, LONG_MAX, memory } from '../types/number.js';
import { effective } from './option.js';

const MIB = 1024 ** 2;

export const SCRIPTS = {
  'busy-reply-threshold': effective(integer(0, LONG_MAX), {
    default: 5000,
    alias: 'lua-time-limit',
    summary: "time after which requests for a running script's shards get BUSY; 0: never",
    unit: 'milliseconds',
    live: true,
  }),
  'script-debug-timeout': effective(integer(1, INT_MAX), {
    default: 300,
    summary: 'time without a command after which a session of SCRIPT DEBUG is rolled back',
    unit: 'seconds',
    live: true,
  }),
  'script-max-memory': effective(memory(8 * MIB, 1024 * MIB), {
    default: 256 * MIB,
    summary: 'memory for the Lua values of one script; a script that needs more is rolled back',
    live: true,
  }),
  'script-max-steps': effective(integer(0, 2 ** 40), {
    default: 0,
    summary: 'with a log: steps of about 10 ns after which a script that writes is rolled back; 0: no limit',
    live: true,
  }),
  'script-max-stored': effective(memory(0, 512 * MIB), {
    default: 0,
    summary: 'with a log: bytes that one script may store; a script that stores more is rolled back; 0: no limit',
    live: true,
  }),
};
