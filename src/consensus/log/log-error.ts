/** Errors from opening or using the log. The message is one line, with file and offset where they apply. */
import { constants } from 'node:os';

/**
 * `damaged`: synced data is corrupt. `foreign`: not a log, or another cluster's. `missing`: a segment is gone.
 * `locked`: in use by another process. `unusable`: the directory cannot be read or written. `failed`: a write or sync
 * failed at run time. `closed`: the log has been closed.
 */
export type LogErrorCode = 'damaged' | 'foreign' | 'missing' | 'locked' | 'unusable' | 'failed' | 'closed';

export class LogError extends Error {
  readonly code: LogErrorCode;

  constructor(code: LogErrorCode, message: string, cause?: unknown) {
    super(message, cause === undefined ? undefined : { cause });
    this.name = 'LogError';
    this.code = code;
  }
}

/** The message of a system error such as ENOSPC or EIO. */
export function systemMessage(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/** EFBIG is the limit of `ulimit -f`. Node.js has no code for an exceeded quota. */
export function isLackOfSpace({ code, errno }: NodeJS.ErrnoException): boolean {
  return code === 'ENOSPC' || code === 'EFBIG' || errno === -constants.errno.EDQUOT;
}
