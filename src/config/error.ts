/** Configuration errors. */

export type ConfigErrorCode =
  /** An unknown option name on the command line, in the environment or in a file. */
  | 'UNKNOWN_OPTION'
  /** An invalid value, or options that contradict each other. */
  | 'INVALID_VALUE'
  /** A Redis feature that this server lacks and that would be harmful to ignore. */
  | 'NOT_SUPPORTED'
  /** A file that can't be read, parsed or written. */
  | 'CONFIG_FILE'
  /** CONFIG SET was refused; the message is Redis's, without its code `ERR`. */
  | 'CONFIG_SET';

/**
 * An error that the user can fix. Programs should compare `code`. The message is forced onto one line because it also
 * goes into RESP replies.
 */
export class ConfigError extends Error {
  override readonly name = 'ConfigError';
  readonly code: ConfigErrorCode;

  constructor(code: ConfigErrorCode, message: string, options?: ErrorOptions) {
    super(message.replace(/\p{Cc}+/gu, ' '), options);
    this.code = code;
  }
}

/** The system's error text without Node's code, syscall and path, such as `no such file or directory`. */
export function systemErrorText(error: unknown): string {
  const message = error instanceof Error ? error.message : String(error);
  return /^[A-Z0-9_]+: ([^,]+), /.exec(message)?.[1] ?? message;
}
