/** Decides how to run each command: which are refused, and where Upstash accepts more than Redis does. */

import { WORDS_AT_ONCE } from '../../acceptor/clients/in-process/client.js';
import { type Reply, ReplyError } from '../../acceptor/clients/in-process/reply-parser.js';
import type { Steps } from '../../acceptor/scheduling/slices.js';
import type { Command } from '../../config/commands/table.js';
import { checkCommand, keywordOf } from '../api/command-rules.js';
import type { HttpParts } from '../context.js';
import { RawNumber } from '../json/document.js';
import { Problem } from '../problem.js';
import type { SentCommand } from './requests.js';
import { type Caller, tokenOf } from './tokens.js';

export type Words = (string | Buffer)[];

/** Runs further commands for the same caller. */
type Call = (commands: readonly Words[]) => Promise<readonly Reply[]>;

/** A command to run, with a conversion of its array reply; or the reply, if nothing needs to run. */
export type Plan =
  | { readonly words: Words; readonly convert?: (reply: Reply[], call: Call) => Reply | Promise<Reply> }
  | { readonly reply: Reply };

/** What a read-only token may run besides the commands that read keys. */
const HARMLESS: ReadonlySet<string> = new Set(['ping', 'echo', 'time', 'eval_ro', 'evalsha_ro', 'fcall_ro']);
/** Upstash denies KEYS and SCAN to a read-only token. A search lists keys too. */
const LISTINGS: ReadonlySet<string> = new Set(['keys', 'scan', 'ft.search']);
/** A command with more words is no valid ZRANGE or SCAN, and is passed on as it is. */
const OPTIONS_MAX = 16;

export function* planOf(server: HttpParts, caller: Caller, sent: SentCommand): Steps<Plan> {
  if (sent.length === 0) return failure('ERR empty command');
  const words: Words = [];
  for (const word of sent) {
    if (typeof word === 'string' || Buffer.isBuffer(word)) words.push(word);
    else if (typeof word !== 'object' || word instanceof RawNumber) words.push(String(word));
    else return failure('ERR an argument must be a string, a number or a boolean');
    if (words.length % WORDS_AT_ONCE === 0) yield;
  }
  return planOfWords(server, caller, words);
}

function planOfWords(server: HttpParts, caller: Caller, words: Words): Plan {
  const name = keywordOf(words[0]);
  // The connection is shared, so it takes no client's name.
  if (name === 'client' && words.length === 4 && keywordOf(words[1]) === 'setinfo') return { reply: 'OK' };
  let command: Command | undefined;
  try {
    command = checkCommand(words, true);
  } catch (error) {
    if (error instanceof Problem) return failure(`ERR ${error.message}`);
    throw error;
  }
  if (caller.isReadOnly && !isRead(command))
    return failure(`NOPERM a read-only token may not run the '${command?.name ?? name}' command`);
  if (name === 'unlink' && words.length === 1) return { reply: 0 };
  if (name === 'acl' && keywordOf(words[1]) === 'resttoken') return restToken(server, caller, words);
  if (name === 'zrange' && words.length <= OPTIONS_MAX) return limitedRanks(words);
  if (name === 'scan' && words.length <= OPTIONS_MAX) return scanWithTypes(words);
  return { words };
}

function failure(text: string): Plan {
  return { reply: new ReplyError(text) };
}

/** Stricter than `http-api read-only`, because this token may be public: CONFIG GET would reveal the other one. */
function isRead(command: Command | undefined): boolean {
  if (command === undefined) return false;
  const { name, flags } = command;
  return HARMLESS.has(name) || (flags.has('readonly') && !flags.has('admin') && !LISTINGS.has(name));
}

function restToken({ access }: HttpParts, { req }: Caller, words: Words): Plan {
  if (words.length !== 4) return failure("ERR wrong number of arguments for 'acl|resttoken' command");
  const [name, password] = words.slice(2).map((word) => Buffer.from(word)) as [Buffer, Buffer];
  const token = tokenOf(access, req, name, password);
  return token === undefined ? failure('ERR wrong password, or no such user') : { reply: Buffer.from(token) };
}

/** `ZRANGE key start stop LIMIT offset count`. Redis allows LIMIT only with BYSCORE or BYLEX. */
function limitedRanks(words: Words): Plan {
  const options = words.map((word, i) => (i < 4 ? '' : keywordOf(word)));
  const at = options.indexOf('limit');
  if (at < 0 || options.includes('byscore') || options.includes('bylex')) return { words };
  const numbers = options.slice(at + 1, at + 3).filter((text) => /^-?\d+$/.test(text));
  if (numbers.length !== 2) return { words };
  const width = options.includes('withscores') ? 2 : 1;
  const [offset, count] = numbers.map((text) => Number(text) * width) as [number, number];
  return {
    words: words.toSpliced(at, 3),
    convert: (items) => (offset < 0 ? [] : items.slice(offset, count < 0 ? undefined : offset + count)),
  };
}

/** `SCAN cursor ... WITHTYPE` puts each key's type after it. */
function scanWithTypes(words: Words): Plan {
  // The other options are pairs, so in a longer list of even length the last word is a value.
  if (words.length % 2 === 0 || keywordOf(words.at(-1)) !== 'withtype') return { words };
  return {
    words: words.slice(0, -1),
    async convert(reply, call) {
      const [cursor, keys] = reply as [Buffer, Buffer[]];
      const types = await call(keys.map((key) => ['type', key]));
      const error = types.find((type) => type instanceof ReplyError);
      return error ?? [cursor, keys.flatMap((key, i) => (types[i] === 'none' ? [] : [key, types[i] as Reply]))];
    },
  };
}
