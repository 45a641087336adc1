/**
 * `ringshard script run` runs a Lua file on a server, or on an empty one in this process. Exit codes: 0 success, 1 the
 * file or server is unavailable, 2 usage error, 3 the reply is an error.
 */

import { isUtf8 } from 'node:buffer';
import { readFileSync } from 'node:fs';
import { Command, CommanderError, Option } from 'commander';
import { type Reply, ReplyError } from '../../acceptor/clients/in-process/reply-parser.js';
import type { Word } from '../../acceptor/clients/in-process/request-writer.js';
import { bytesOfText } from '../../config/text/byte-text.js';
import { addServerOptions } from '../connection-options.js';
import { EXIT_RUNTIME, EXIT_USAGE } from '../fail.js';
import { commanderText } from '../shared/commander-text.js';
import { UsageError } from '../shared/usage-error.js';
import { addTlsOptions, dialerOf, type TlsFlags } from '../tls-options.js';
import { addressOf, type Passwords } from '../transfer/address.js';
import { Link } from '../transfer/link.js';

/** Source lines shown on each side of an error. */
const CONTEXT_LINES = 2;
const ESCAPES: Readonly<Record<string, string>> = { '"': '\\"', '\\': '\\\\', '\n': '\\n', '\r': '\\r', '\t': '\\t' };
/** The position that Lua puts before a message, and the one that the server appends. */
const POSITION = /@?user_(?:script|function):(\d+): /;
const SUFFIX = / script: \w+, on @user_(?:script|function):(\d+)\.(?: Source: .*)?$/;

/** Returns the lines of a RESP2 reply, as redis-cli shows it. */
function showReply(reply: Reply): string[] {
  if (reply === null) return ['(nil)'];
  if (reply instanceof ReplyError) return [`(error) ${reply.message}`];
  if (Buffer.isBuffer(reply)) return [quote(reply)];
  if (!Array.isArray(reply)) return [typeof reply === 'string' ? reply : `(integer) ${reply}`];
  if (reply.length === 0) return ['(empty array)'];
  const width = `${reply.length}) `.length;
  return reply.flatMap((item, i) =>
    showReply(item).map((line, row) => (row === 0 ? `${i + 1}) ` : '').padStart(width) + line),
  );
}

function quote(bytes: Buffer): string {
  const escaped = (char: string): string => ESCAPES[char] ?? `\\x${char.charCodeAt(0).toString(16).padStart(2, '0')}`;
  return isUtf8(bytes)
    ? `"${bytes.toString().replace(/["\\\p{Cc}]/gu, escaped)}"`
    : `"${bytes.toString('latin1').replace(/["\\]|[^ -~]/g, escaped)}"`;
}

/** Returns the lines for an error reply: `file:line: message` and an excerpt, if the reply has a position. */
function showError(error: string, file: string, source: string): string[] {
  const line = Number((POSITION.exec(error) ?? SUFFIX.exec(error))?.[1]);
  const lines = source.replace(/\r?\n$/, '').split(/\r?\n/);
  // An unexpected end of the file is reported after the last line.
  if (!(line >= 1 && line <= lines.length + 1)) return [`${file}: ${error}`];
  const first = Math.max(1, line - CONTEXT_LINES);
  const excerpt = lines.slice(first - 1, line + CONTEXT_LINES);
  const width = String(first + excerpt.length - 1).length;
  return [
    `${file}:${line}: ${error.replace(SUFFIX, '').replace(POSITION, '')}`,
    ...excerpt.map((text, i) => `${first + i === line ? '>' : ' '} ${String(first + i).padStart(width)} | ${text}`),
  ];
}

const EXIT_SCRIPT = 3;
const STANDARD_INPUT = 0;

interface Options extends TlsFlags, Passwords {
  readonly url: string;
  readonly embedded?: true;
  readonly function?: string;
  readonly readOnly?: true;
}

interface Output {
  readonly out: (text: string) => void;
  readonly error: (text: string) => void;
}

type Request = readonly Word[];

/** `args` are the arguments after `script`. Resolves to the exit code. */
export async function runScript(
  args: readonly string[],
  environment: Readonly<Record<string, string | undefined>> = process.env,
  output: Output = { out: (text) => process.stdout.write(text), error: (text) => process.stderr.write(text) },
): Promise<number> {
  let code = 0;
  const program = new Command('ringshard script')
    .exitOverride()
    .configureOutput({ writeOut: output.out, writeErr: output.error, outputError: () => {} });
  addServerOptions(
    addTlsOptions(program.command('run')),
    'the server; a path such as /2 selects a database',
    environment,
  )
    .description('Run a Lua script, and print its reply or the place of its error.')
    .argument('<file>', 'the script; - is standard input')
    .argument('[words...]', 'keys, then a comma between spaces, then arguments')
    .addOption(new Option('--embedded', 'use an empty server in this process, and print redis.log').conflicts('url'))
    .option('--function <name>', 'the file is a library: load it, replacing its old version, and call this function')
    .option('--read-only', "refuse the script's writes")
    .action(async (file: string, words: string[], options: Options) => {
      code = await runFile(file, words, options, output);
    });
  try {
    await program.parseAsync([...args], { from: 'user' });
    return code;
  } catch (error) {
    if (error instanceof CommanderError && error.code.startsWith('commander.help'))
      return error.exitCode === 0 ? 0 : EXIT_USAGE;
    output.error(`ringshard script: ${commanderText(error as Error)}\n`);
    return error instanceof CommanderError || error instanceof UsageError ? EXIT_USAGE : EXIT_RUNTIME;
  }
}

async function runFile(file: string, words: readonly string[], options: Options, output: Output): Promise<number> {
  const source = readFileSync(file === '-' ? STANDARD_INPUT : file);
  const requests = requestsOf(source, words, options);
  const reply = await (options.embedded ? askEmbedded(requests, output) : askServer(requests, options));
  if (reply instanceof ReplyError) {
    output.error(`${showError(reply.message, file === '-' ? 'stdin' : file, source.toString()).join('\n')}\n`);
    return EXIT_SCRIPT;
  }
  output.out(`${showReply(reply).join('\n')}\n`);
  return 0;
}

function requestsOf(source: Buffer, words: readonly string[], { function: name, readOnly }: Options): Request[] {
  const keys = words.includes(',') ? words.indexOf(',') : words.length;
  const rest = [keys, ...words.filter((_, i) => i !== keys).map(bytesOfText)];
  const suffix = readOnly ? '_RO' : '';
  if (name !== undefined)
    return [
      ['FUNCTION', 'LOAD', 'REPLACE', source],
      [`FCALL${suffix}`, name, ...rest],
    ];
  if (/^#!.* name=/i.test(source.toString())) throw new UsageError('the file is a library: give --function <name>');
  return [[`EVAL${suffix}`, source, ...rest]];
}

/** Resolves to the first error, or else to the last reply. */
async function askServer(requests: readonly Request[], options: Options): Promise<Reply> {
  const address = addressOf(options.url, options);
  const link = await Link.open(address, dialerOf(options, address.isSecure));
  try {
    if (address.database !== undefined) await link.call('SELECT', address.database);
    let reply: Reply = null;
    for (const request of requests) {
      [reply = null] = await link.callAll([request]);
      if (reply instanceof ReplyError) break;
    }
    return reply;
  } finally {
    link.close();
  }
}

async function askEmbedded(requests: readonly Request[], output: Output): Promise<Reply> {
  const { createServer } = await import('../../library/embed/create-server.js');
  const onLog = (line: string): void => {
    const { level, msg, script } = JSON.parse(line) as Record<string, string>;
    if (script !== undefined) output.error(`[${level}] ${msg}\n`);
  };
  const server = await createServer({ loglevel: 'debug', logFormat: 'json', onLog });
  try {
    return await askServer(requests, { url: server.url });
  } finally {
    await server.close();
  }
}
