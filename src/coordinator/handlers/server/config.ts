/** CONFIG: reads and changes options while the server runs. */

import { isUtf8 } from 'node:buffer';
import type { Answer, CommandContext, Handlers } from '../../../acceptor/clients/handler.js';
import type { ClientParts } from '../../../acceptor/clients/parts.js';
import type { Environment } from '../../../acceptor/environment.js';
import type { PersistenceParts } from '../../../acceptor/persistence.js';
import type { SchedulingParts } from '../../../acceptor/scheduling/parts.js';
import type { Steps } from '../../../acceptor/scheduling/slices.js';
import type { StatsParts } from '../../../acceptor/stats/parts.js';
import { bytesOfText, ConfigError, isDiskless } from '../../../config/index.js';
import { Failure, OK } from '../../../rings/messages/value.js';
import { limitOptions, SYNTAX_ERROR } from '../../request/arguments.js';
import { inSlices } from '../../request/in-slices.js';
import type { ClusterParts } from '../../topology/parts.js';
import type { ScriptParts } from '../../transactions/scripts/scripts.js';

type Parts = Environment & SchedulingParts & ClientParts & StatsParts & ScriptParts & PersistenceParts & ClusterParts;

function* get({ server, words }: CommandContext<Parts>): Steps<Answer> {
  // List each option once, in the spelling that the client used first.
  const found = new Map<string, [string, string | Uint8Array]>();
  for (const pattern of words) {
    for (const asked of server.config.namesLike(pattern)) {
      const key = asked.toLowerCase();
      if (!found.has(key)) for (const [name, value] of server.config.get([asked])) found.set(key, [name, shown(value)]);
      yield;
    }
    yield;
  }
  return new Map(found.values());
}

/** Returns the value as a string, or as raw bytes if it is not valid UTF-8. */
function shown(text: string): string | Uint8Array {
  const bytes = bytesOfText(text);
  return isUtf8(bytes) ? text : bytes;
}

function set({ server, client, words }: CommandContext<Parts>): Answer | Promise<Answer> {
  limitOptions(words);
  if (words.length % 2 !== 0) return SYNTAX_ERROR;
  const pairs: [string, string][] = [];
  for (let i = 0; i < words.length; i += 2) pairs.push([words[i] as string, words[i + 1] as string]);
  if (isDiskless(server.config.current) && pairs.some(([name, value]) => name.toLowerCase() === 'save' && value !== ''))
    return new Failure(
      "ERR CONFIG SET failed (possibly related to argument 'save') - cluster-storage memory writes no files",
    );
  const change = (): (() => void) => server.config.set(pairs, { local: client.isLocal });
  // Switching the log on or off saves the data, which can take a while.
  if (pairs.some(([name]) => name.toLowerCase() === 'appendonly'))
    return server
      .logControl()
      .follow(change)
      .then(() => OK, refused);
  return orRefusal(change);
}

/** Resets the counters. As in Redis, the slow log, the latency monitor and peak memory are kept. */
function resetstat({ server }: CommandContext<Parts>): Answer {
  server.stats.reset();
  server.counters.reset();
  server.diskCounters.reset();
  server.sampler.reset();
  for (const { missCurve } of [server, ...server.groups.guests.list()]) missCurve.reset();
  server.access.log.totals.clear();
  server.scripts.cache.evictions = 0;
  return OK;
}

/** Queued with CONFIG SET and ACL changes, so that the file gets a consistent state and rewrites finish in order. */
export function rewriteConfig(
  { access, config, slices }: Environment & SchedulingParts & ClientParts,
  { force = false } = {},
): Answer | Promise<Answer> {
  return access.changes.run<Answer>(() => config.rewrite(slices, { force }).then(() => OK, refused));
}

async function rewrite({ server }: CommandContext<Parts>): Promise<Answer> {
  const answer = await rewriteConfig(server);
  if (answer === OK) server.log.notice('CONFIG REWRITE executed with success.');
  else
    server.log.warning('CONFIG REWRITE failed', {
      action: 'see its reply; the server needs a configuration file, in a directory that it may write',
    });
  return answer;
}

/** Runs `change` and returns OK, or its ConfigError as an error reply. */
function orRefusal(change: () => void): Answer {
  try {
    change();
    return OK;
  } catch (error) {
    return refused(error);
  }
}

function refused(error: unknown): Failure {
  if (error instanceof ConfigError) return new Failure(`ERR ${error.message}`);
  throw error;
}

export const CONFIG_HANDLERS: Handlers<Parts> = {
  'config|get': inSlices(get),
  // Queued with ACL changes: it may set the default user's password, which a running ACL SETUSER would overwrite.
  'config|set': (context) => context.server.access.changes.run(() => set(context)),
  'config|resetstat': resetstat,
  'config|rewrite': rewrite,
};
