/** COMMAND DOCS in the shape of Redis 7.2, and the HELP subcommands. */
import { Failure, Status, type Value } from '../../../rings/messages/value.js';
import { type Argument, argumentsText } from '../arguments.js';
import { publicSpecs } from '../key-spec.js';
import { parseSyntax } from '../syntax.js';
import { type Command, commandByFullName, PUBLIC_COMMANDS } from '../table.js';
import { statuses } from './command-info.js';

/** An error repeats at most this many bytes of a client's words, as in Redis. */
export const SHOWN_MAX = 128;

/** A command's argument tree; empty if its entry has no `syntax`. */
export function argumentsOf(command: Command): readonly Argument[] {
  return parseSyntax(command.spec.syntax ?? '', publicSpecs(command.keys).length);
}

/** COMMAND DOCS [name ...]: yields each command's name and documentation. Unknown names are skipped. */
export function* commandDocs(names: readonly string[]): Generator<readonly [name: string, docs: Value], void> {
  const commands = names.length === 0 ? PUBLIC_COMMANDS : [...new Set(names)].map(commandByFullName);
  for (const command of commands) if (command !== undefined) yield [command.name, document(command)];
}

/** A container's HELP reply: each subcommand's syntax, followed by its indented summary. */
export function commandHelp(command: Command): Value {
  const lines = [`${command.name.toUpperCase()} <subcommand> [<arg> [value] [opt] ...]. Subcommands are:`];
  for (const [name, subcommand] of command.subcommands) {
    if (name !== 'help') lines.push(requestText(name, subcommand), `    ${subcommand.spec.summary}`);
  }
  return [...lines, 'HELP', '    Print this help.'].map((line) => new Status(line));
}

export function unknownSubcommand(command: Command, word: string): Failure {
  const name = command.name.toUpperCase();
  return new Failure(`ERR unknown subcommand '${word.slice(0, SHOWN_MAX)}'. Try ${name} HELP.`);
}

/** A usage line: the name in capitals, then the arguments. */
export function requestText(name: string, command: Command): string {
  return `${name.replace('|', ' ').toUpperCase()} ${argumentsText(argumentsOf(command))}`.trimEnd();
}

function documentAll(commands: Iterable<Command>): Value {
  const docs = new Map<Value, Value>();
  for (const command of commands) docs.set(command.name, document(command));
  return docs;
}

function document(command: Command): Value {
  const { spec } = command;
  const docs = new Map<Value, Value>([
    ['summary', spec.summary],
    ['since', spec.since],
    ['group', command.group],
  ]);
  if (spec.complexity !== undefined) docs.set('complexity', spec.complexity);
  const flags = [...(spec.deprecated ? ['deprecated'] : []), ...(spec.system ? ['syscmd'] : [])];
  if (flags.length > 0) docs.set('doc_flags', statuses(flags));
  if (spec.deprecated !== undefined) {
    docs.set('deprecated_since', spec.deprecated.since);
    docs.set('replaced_by', spec.deprecated.replacedBy);
  }
  if (spec.syntax !== undefined) docs.set('arguments', argumentsOf(command).map(argument));
  if (command.subcommands.size > 0) docs.set('subcommands', documentAll(command.subcommands.values()));
  return docs;
}

function argument(a: Argument): Value {
  const docs = new Map<Value, Value>([
    ['name', a.name],
    ['type', a.type],
  ]);
  if (a.arguments === undefined) docs.set('display_text', a.display ?? a.name);
  if (a.keySpec !== undefined) docs.set('key_spec_index', a.keySpec);
  if (a.token !== undefined) docs.set('token', a.token);
  const flags = argumentFlags(a);
  if (flags.length > 0) docs.set('flags', statuses(flags));
  if (a.arguments !== undefined) docs.set('arguments', a.arguments.map(argument));
  return docs;
}

function argumentFlags(a: Argument): readonly string[] {
  const flags: string[] = [];
  if (a.optional) flags.push('optional');
  if (a.multiple) flags.push('multiple');
  if (a.multipleToken) flags.push('multiple_token');
  return flags;
}
