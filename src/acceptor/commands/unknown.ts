/** What is no command: a mistake, a web page that was led here, or a command that only Redis and its modules have. */
import { absentTopic } from '../../commands/absent.js';
import { latin1 } from '../../commands/ascii.js';
import { unknownSubcommand } from '../../commands/command-docs.js';
import type { Command } from '../../commands/table.js';
import type { Logger } from '../../logger/index.js';
import { Failure } from '../../message/value.js';
import type { Connection } from '../connection/connection.js';

/** Longest part of a client's words that an error shows, as in Redis. */
const SHOWN_MAX = 128;
/** Commands that the log names, at most: modules may have any. */
const TOLD_MAX = 500;

/**
 * Lines that a browser's request begins with. Any page can have one sent here, with commands in its body: they must
 * not run, so the connection ends, as Redis ends it.
 */
const OF_BROWSERS = new Set(['post', 'host:']);

export class UnknownCommands {
  readonly #log: Logger;
  /** Commands of Redis that the log has named. */
  readonly #told = new Set<string>();

  constructor(log: Logger) {
    this.#log = log;
  }

  /** Begins as Redis's error does, which client libraries look for. */
  command(connection: Connection, args: readonly Uint8Array[]): Failure {
    const [name = ''] = args.slice(0, 1).map(textOf);
    // Clients within the process are many people's, and speak no HTTP.
    if (OF_BROWSERS.has(name.toLowerCase()) && !connection.socket.inProcess) {
      connection.endAfterReply();
      return new Failure('ERR this port does not speak HTTP');
    }
    let shown = '';
    // There may be a million of them.
    for (let i = 1; i < args.length && shown.length < SHOWN_MAX; i++) {
      shown += `'${textOf(args[i] as Uint8Array).slice(0, SHOWN_MAX - shown.length)}' `;
    }
    return new Failure(`ERR unknown command '${name}', with args beginning with: ${shown}${this.#whatIsMissing(name)}`);
  }

  subcommand(command: Command, word: string): Failure {
    const failure = unknownSubcommand(command, word);
    const missing = this.#whatIsMissing(`${command.name}|${word.slice(0, SHOWN_MAX)}`);
    return missing === '' ? failure : new Failure(`${failure.text} ${missing}`);
  }

  /** '' for what nobody knows. */
  #whatIsMissing(name: string): string {
    const topic = absentTopic(name);
    if (topic === undefined) return '';
    const missing = `ringshard has no ${topic}: see docs/protocol.md`;
    const shown = name.toUpperCase().replace('|', ' ');
    if (!this.#told.has(shown) && this.#told.size < TOLD_MAX) {
      this.#told.add(shown);
      this.#log.warning(`A client wants ${shown}, but ${missing}`);
    }
    return `(${missing})`;
  }
}

function textOf(arg: Uint8Array): string {
  return latin1(arg.subarray(0, SHOWN_MAX));
}
