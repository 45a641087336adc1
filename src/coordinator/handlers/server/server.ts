/** TIME, SHUTDOWN. */

import { performance } from 'node:perf_hooks';
import type { Answer, CommandContext, Handlers } from '../../../acceptor/clients/handler.js';
import type { Environment } from '../../../acceptor/environment.js';
import type { Lifecycle } from '../../../acceptor/lifecycle.js';
import { Failure, OK } from '../../../rings/messages/value.js';
import { limitOptions, SYNTAX_ERROR } from '../../request/arguments.js';
import { MODULE_LIST } from './modules.js';

type Parts = Environment & Lifecycle;

/** The high-resolution clock ignores wall-clock adjustments. It is used only within this many ms of the wall clock. */
const MAX_CLOCK_SKEW_MS = 2;

/** Replies with Unix seconds and the microseconds within that second. */
function time({ server }: CommandContext<Parts>): Answer {
  const now = server.toWallClock(server.now());
  const fine = performance.timeOrigin + performance.now();
  const isFine = Math.abs(fine - now) < MAX_CLOCK_SKEW_MS && !server.isFrozen();
  const micros = Math.floor((isFine ? fine : now) * 1000);
  return [String(Math.floor(micros / 1e6)), String(micros % 1e6)];
}

const SHUTDOWN_OPTIONS = new Set(['save', 'nosave', 'now', 'force', 'abort']);

/**
 * Stops the server (src/lifecycle/shutdown.ts). It saves first if save points are configured; SAVE and NOSAVE override
 * that. NOW does not wait for clients, FORCE exits even if saving fails, and ABORT cancels a shutdown that is still
 * saving.
 */
async function shutdown({ server, words }: CommandContext<Parts>): Promise<Answer> {
  limitOptions(words);
  const options = new Set(words.map((word) => word.toLowerCase()));
  for (const option of options) if (!SHUTDOWN_OPTIONS.has(option)) return SYNTAX_ERROR;
  const aborts = options.has('abort');
  if ((aborts && options.size > 1) || (options.has('save') && options.has('nosave'))) return SYNTAX_ERROR;
  if (aborts) return server.abortShutDown() ? OK : new Failure('ERR No shutdown in progress.');
  server.log.warning('a client has asked for shutdown');
  await server.shutDown({
    ...(options.has('save') || options.has('nosave') ? { saves: options.has('save') } : {}),
    isForced: options.has('force'),
    isHurried: options.has('now'),
    lingers: true,
  });
  return new Failure('ERR Errors trying to SHUTDOWN. Check logs.');
}

export const SERVER_HANDLERS: Handlers<Parts> = {
  'module|list': () => MODULE_LIST,
  time,
  shutdown,
};
