/** SAVE, BGSAVE, LASTSAVE; BGREWRITEAOF. */

import type { Answer, CommandContext, Handlers } from '../../../acceptor/clients/handler.js';
import type { Environment } from '../../../acceptor/environment.js';
import type { PersistenceParts } from '../../../acceptor/persistence.js';
import { Failure, OK, Status } from '../../../rings/messages/value.js';
import { SYNTAX_ERROR } from '../../request/arguments.js';
import type { ClusterParts } from '../../topology/parts.js';
import { missesOtherGroups } from '../partition/everywhere/helpers.js';

type Parts = Environment & ClusterParts & PersistenceParts;

const IN_PROGRESS = new Failure('ERR Background save already in progress');

/** A client that takes the cluster for one server would take the file for a backup. */
export function refusalOfPartialFile(context: CommandContext<Environment & ClusterParts>): Failure | undefined {
  if (!missesOtherGroups(context)) return undefined;
  return new Failure(
    `ERR ${context.command.name.toUpperCase()} would cover only this node's group: use 'ringshard backup' or ` +
      "'ringshard export' for all keys, or name the connection 'cluster-client' for this group's",
  );
}

/** Replies once the file is in place. Unlike Redis, the server keeps serving other clients meanwhile. */
async function save(context: CommandContext<Parts>): Promise<Answer> {
  const { server } = context;
  const refusal = refusalOfPartialFile(context);
  if (refusal !== undefined) return refusal;
  if (server.saves.isSaving) return IN_PROGRESS;
  try {
    await server.saves.save();
    return OK;
  } catch (error) {
    return new Failure(`ERR ${(error as Error).message}`);
  }
}

/** SCHEDULE is accepted but has no effect, because no other background work prevents a save. */
function bgsave(context: CommandContext<Parts>): Answer {
  const { server, words, isQueued } = context;
  if (words.length > 1 || (words.length === 1 && words[0]?.toLowerCase() !== 'schedule')) return SYNTAX_ERROR;
  const refusal = refusalOfPartialFile(context);
  if (refusal !== undefined) return refusal;
  if (server.saves.isSaving) return IN_PROGRESS;
  server.saves.save().catch(() => {});
  return new Status(`Background saving ${isQueued ? 'scheduled' : 'started'}`);
}

function lastsave({ server }: CommandContext<Parts>): Answer {
  return Math.floor(server.toWallClock(server.saves.lastSave) / 1000);
}

/**
 * The outcome is reported in the server log and in INFO. As in Redis, a log is written even if `appendonly` is off, so
 * that a later start with `--appendonly yes` loads this data.
 */
function bgrewriteaof({ server, isQueued }: CommandContext<Parts>): Answer {
  const log = server.replication();
  const keeping = server.logControl();
  if (keeping.isWriting || log?.status?.snapshots.isTaking === true) {
    return new Failure('ERR Background append only file rewriting already in progress');
  }
  if (log !== undefined) {
    void log.snapshot();
  } else {
    keeping.write().catch((error: Error) =>
      server.log.warning(`The log was not written: ${error.message}`, {
        action: "check free space and permissions in 'dir'; then BGREWRITEAOF",
      }),
    );
  }
  return new Status(`Background append only file rewriting ${isQueued ? 'scheduled' : 'started'}`);
}

export const SAVE_HANDLERS: Handlers<Parts> = { save, bgsave, bgrewriteaof, lastsave };
