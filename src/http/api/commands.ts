/** `POST /v1/commands`: runs Redis commands given as JSON arrays. */

import type { Socket } from 'node:net';
import type { User } from '../../acceptor/acl/user.js';
import { type Reply, ReplyError } from '../../acceptor/clients/in-process/reply-parser.js';
import type { Word } from '../../acceptor/clients/in-process/request-writer.js';
import type { Steps } from '../../acceptor/scheduling/slices.js';
import { callCommands } from '../calls.js';
import type { HttpContext } from '../context.js';
import { documentOf, RawNumber } from '../json/document.js';
import { type Encoding, JsonText, type ReplyEncoding } from '../json/reply-text.js';
import { wordOf } from '../json/values.js';
import { Problem, statusOf } from '../problem.js';
import { databaseOf } from '../target.js';
import { explain } from '../validation.js';
import { checkCommand } from './command-rules.js';
import { isElementCommand, writeElements } from './element-replies.js';
import { CommandsEnvelope } from './schemas.js';

export interface CommandOptions {
  readonly encoding: Encoding;
  /** For the replies, if it differs. */
  readonly replyEncoding?: ReplyEncoding;
  readonly db: string | undefined;
  readonly mayWrite: boolean;
}

/** Who sends a request. */
export interface Caller {
  readonly user: User;
  /** The request comes from this machine. */
  readonly isLocal: boolean;
  readonly socket: Socket;
}

type JsonWord = string | number | RawNumber;

export interface ParsedCommands {
  readonly commands: readonly (readonly JsonWord[])[];
  /** The body was a single command, not an array of commands. */
  readonly isOne: boolean;
  /** The commands run as one transaction. */
  readonly isAtomic: boolean;
}

/** Parses the commands in `body`. Rejects with a Problem that locates the error. */
export async function readCommands({ server }: HttpContext, body: Buffer): Promise<ParsedCommands> {
  // One array per command, plus the outer array and object.
  const maxContainers = server.config.current.httpBatchLimit + 2;
  const document = await server.slices.run(documentOf(body, { isExact: true, maxContainers }));
  return server.slices.run(commandsIn(document));
}

/** Runs the commands and returns the response body. */
export async function runCommands(
  context: HttpContext,
  { user, isLocal, socket }: Caller,
  { commands, isOne, isAtomic }: ParsedCommands,
  { encoding, replyEncoding = encoding, db, mayWrite }: CommandOptions,
): Promise<JsonText> {
  const { slices, config } = context.server;
  const { databases, httpBatchLimit } = config.current;
  if (commands.length > httpBatchLimit) throw new Problem(413, `at most ${httpBatchLimit} commands in one request`);
  const database = databaseOf(db, databases);
  const requests = await slices.run(wordsOf(commands, encoding, mayWrite));
  const wantsBytes = replyEncoding !== 'utf8' || requests.some(isElementCommand);
  const purpose = isLocal ? 'local-commands' : 'commands';
  const settled = await callCommands(context, requests, { purpose, database, user, isAtomic, wantsBytes, socket });
  return slices.run(responseOf(requests, settled, isOne, replyEncoding));
}

function* commandsIn(document: unknown): Steps<ParsedCommands> {
  if (Array.isArray(document)) {
    if (document.length === 0) throw new Problem(400, 'the document: Too small: expected a command');
    const isOne = !Array.isArray(document[0]);
    const commands = yield* checked(isOne ? [document] : document, (i) => (isOne ? '' : `[${i}]`));
    return { commands, isOne, isAtomic: false };
  }
  if (typeof document !== 'object' || document === null || !('commands' in document)) {
    throw new Problem(400, 'the document: Invalid input: expected array, or an object with "commands"');
  }
  const envelope = CommandsEnvelope.safeParse(document);
  if (!envelope.success) throw new Problem(400, explain(envelope.error));
  const commands = yield* checked(envelope.data.commands, (i) => `commands[${i}]`);
  return { commands, isOne: false, isAtomic: envelope.data.atomic };
}

/** `placeOf` names a command in error messages. */
function* checked(commands: readonly unknown[], placeOf: (index: number) => string): Steps<JsonWord[][]> {
  for (const [i, words] of commands.entries()) {
    const place = placeOf(i);
    if (!Array.isArray(words)) throw new Problem(400, `${place}: Invalid input: expected array`);
    if (words.length === 0) throw new Problem(400, `${place}: Too small: expected the words of a command`);
    for (const [j, word] of words.entries()) {
      if (!isWord(word)) throw new Problem(400, `${place}[${j}]: Invalid input: expected a text or a number`);
      if (j % 256 === 0) yield;
    }
  }
  return commands as JsonWord[][];
}

function isWord(word: unknown): word is JsonWord {
  return typeof word === 'string' || typeof word === 'number' || word instanceof RawNumber;
}

/** Decodes the arguments. Command names are never base64; numbers keep their text. Throws on a forbidden command. */
function* wordsOf(
  commands: ParsedCommands['commands'],
  encoding: Encoding,
  mayWrite: boolean,
): Steps<readonly Word[][]> {
  const requests: Word[][] = [];
  for (const command of commands) {
    const words: Word[] = [];
    for (const word of command) {
      words.push(typeof word === 'string' && words.length !== 0 ? wordOf(word, encoding) : String(word));
      yield;
    }
    // Check after decoding, because a subcommand may be in base64.
    checkCommand(words, mayWrite);
    requests.push(words);
  }
  return requests;
}

function* responseOf(
  requests: readonly Word[][],
  settled: readonly PromiseSettledResult<Reply>[],
  isOne: boolean,
  encoding: ReplyEncoding,
): Steps<JsonText> {
  const text = new JsonText();
  const one = function* ([i, outcome]: [number, PromiseSettledResult<Reply>]): Steps<void> {
    if (outcome.status === 'rejected') {
      if (!(outcome.reason instanceof ReplyError)) throw outcome.reason;
      text.error(outcome.reason);
      if (isOne) text.status = statusOf(outcome.reason);
      return;
    }
    text.add('{"result":');
    if (encoding !== 'escapes' && isElementCommand(requests[i] as Word[]))
      yield* writeElements(text, outcome.value, encoding);
    else yield* text.reply(outcome.value, encoding);
    text.add('}');
  };
  if (isOne) yield* one([0, settled[0] as PromiseSettledResult<Reply>]);
  else {
    text.add('{"results":');
    yield* text.list(settled.entries(), one);
    text.add('}');
  }
  return text;
}
