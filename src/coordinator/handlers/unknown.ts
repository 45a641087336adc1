/** Errors for unknown commands: typos, HTTP requests from browsers, and unsupported Redis or module commands. */

import type { Connection } from '../../acceptor/connection/connection.js';
import type { Logger } from '../../base/logger/index.js';
import { absentTopic } from '../../config/commands/absent.js';
import { SHOWN_MAX, unknownSubcommand } from '../../config/commands/replies/command-docs.js';
import type { Command } from '../../config/commands/table.js';
import { textOfBytes } from '../../config/index.js';
import { Failure } from '../../rings/messages/value.js';

/** Maximum number of distinct commands to warn about. Module commands can have arbitrary names. */
const WARNED_MAX = 500;

/**
 * Words that start lines of an HTTP request. Any web page can make a browser send one here with commands in its body
 * (cross-protocol scripting). As in Redis, the connection is closed before they run.
 */
const HTTP_WORDS = new Set(['post', 'host:']);

export class UnknownCommands {
  readonly #log: Logger;
  /** Unsupported commands already reported in the server log. */
  readonly #warned = new Set<string>();

  constructor(log: Logger) {
    this.#log = log;
  }

  /** The error starts with Redis's exact text, because client libraries match on it. */
  command(connection: Connection, args: readonly Uint8Array[]): Failure {
    const [name = ''] = args.slice(0, 1).map(textOf);
    // In-process connections are shared by many callers and never carry raw HTTP.
    if (HTTP_WORDS.has(name.toLowerCase()) && !connection.socket.inProcess) {
      connection.endAfterReply();
      return new Failure('ERR this port does not speak HTTP');
    }
    let shown = '';
    // Stop early: there may be a million arguments.
    for (let i = 1; i < args.length && shown.length < SHOWN_MAX; i++) {
      shown += `'${textOf(args[i] as Uint8Array).slice(0, SHOWN_MAX - shown.length)}' `;
    }
    return new Failure(
      `ERR unknown command '${name}', with args beginning with: ${shown}${this.#unsupportedHint(name)}`,
    );
  }

  subcommand(command: Command, word: string): Failure {
    const failure = unknownSubcommand(command, word);
    const missing = this.#unsupportedHint(`${command.name}|${word.slice(0, SHOWN_MAX)}`);
    return missing === '' ? failure : new Failure(`${failure.text} ${missing}`);
  }

  /** Returns a hint that names the unsupported feature and logs it once. Returns '' if Redis lacks the command too. */
  #unsupportedHint(name: string): string {
    const topic = absentTopic(name);
    if (topic === undefined) return '';
    const missing = `ringshard has no ${topic}: see docs/reference/differences.md`;
    const shown = name.toUpperCase().replace('|', ' ');
    if (!this.#warned.has(shown) && this.#warned.size < WARNED_MAX) {
      this.#warned.add(shown);
      this.#log.warning(`A client wants ${shown}, but ${missing}`);
    }
    return `(${missing})`;
  }
}

function textOf(arg: Uint8Array): string {
  return textOfBytes(arg.subarray(0, SHOWN_MAX));
}
