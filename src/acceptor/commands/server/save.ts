/** SAVE, BGSAVE, LASTSAVE; BGREWRITEAOF. */

import { Failure, OK, Status } from '../../../message/value.js';
import type { ClusterParts } from '../../cluster/parts.js';
import type { Environment } from '../../environment.js';
import type { Answer, CommandContext, Handlers } from '../../handler.js';
import type { PersistenceParts } from '../../persistence.js';
import { SYNTAX_ERROR } from '../arguments.js';

type Parts = Environment & ClusterParts & PersistenceParts;

const IN_PROGRESS = new Failure('ERR Background save already in progress');

/** Answers when the file is in place. Unlike Redis, the server goes on serving others meanwhile. */
async function save({ server }: CommandContext<Parts>): Promise<Answer> {
  if (server.saves.isSaving) return IN_PROGRESS;
  try {
    await server.saves.save();
    return OK;
  } catch (error) {
    return new Failure(`ERR ${(error as Error).message}`);
  }
}

/** Nothing that is under way here keeps a save from beginning: SCHEDULE has nothing to wait for. */
function bgsave({ server, words }: CommandContext<Parts>): Answer {
  if (words.length > 1 || (words.length === 1 && words[0]?.toLowerCase() !== 'schedule')) return SYNTAX_ERROR;
  if (server.saves.isSaving) return IN_PROGRESS;
  server.saves.save().catch(() => {});
  return new Status('Background saving started');
}

function lastsave({ server }: CommandContext<Parts>): Answer {
  return Math.floor(server.shown(server.saves.lastSave) / 1000);
}

/**
 * What becomes of it is told by the log, and by INFO. Where no log is kept, one is written all the same, as by Redis: a server that
 * is started with `--appendonly yes` afterwards begins with this data.
 */
function bgrewriteaof({ server }: CommandContext<Parts>): Answer {
  const log = server.replication();
  const keeping = server.logKeeping();
  if (keeping.isWriting || log?.status?.snapshots.isTaking === true) {
    return new Failure('ERR Background append only file rewriting already in progress');
  }
  if (log !== undefined) {
    void log.snapshot();
  } else {
    keeping.write().catch((error: Error) => server.log.warning(`The log was not written: ${error.message}`));
  }
  return new Status('Background append only file rewriting started');
}

export const SAVE_HANDLERS: Handlers<Parts> = { save, bgsave, bgrewriteaof, lastsave };
