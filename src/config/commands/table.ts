/**
 * The command table: collects the entries in specs/ and assigns the ids that the engine and the counters use.
 * Engine commands come first and without gaps, so that the engine's dispatch is a jump table.
 *
 *   1 ...   engine commands, including subcommands (OBJECT ENCODING) and internal.ts: permanent ids (numbers.ts)
 *   then    acceptor commands and their subcommands: ids are stable only within one build
 */
import { COMMAND_MAX } from '../../engine/layout/command.js';
import { type KeySpec, keyAt } from './key-spec.js';
import { NUMBERED } from './numbers.js';
import type { Category, CommandFlag, CommandSpec, Group, InternalSpec, Place, SubcommandSpec } from './spec.js';
import { CATEGORIES } from './spec.js';
import { BITS } from './specs/bits.js';
import { BLOOM } from './specs/bloom.js';
import { CACHE } from './specs/cache.js';
import { CLIENT } from './specs/client.js';
import { CLUSTER } from './specs/cluster.js';
import { CONNECTION } from './specs/connection.js';
import { DIAGNOSTICS } from './specs/diagnostics.js';
import { GEO } from './specs/geo.js';
import { GROUP } from './specs/group.js';
import { HASH_EXPIRY } from './specs/hash-expiry.js';
import { HASHES } from './specs/hashes.js';
import { HYPERLOGLOG } from './specs/hyperloglog.js';
import { INTERNAL } from './specs/internal.js';
import { INTROSPECTION } from './specs/introspection.js';
import { JSON_COMMANDS } from './specs/json.js';
import { KEY_COMMANDS } from './specs/keys.js';
import { LISTS } from './specs/lists.js';
import { PUBSUB } from './specs/pubsub.js';
import { SCRIPTING } from './specs/scripting.js';
import { SEARCH } from './specs/search.js';
import { SENTINEL } from './specs/sentinel.js';
import { SERVER } from './specs/server.js';
import { SETS } from './specs/sets.js';
import { SORT } from './specs/sort.js';
import { SORTED_SET_ALGEBRA } from './specs/sorted-set-algebra.js';
import { SORTED_SETS } from './specs/sorted-sets.js';
import { STREAMS } from './specs/streams.js';
import { STRINGS } from './specs/strings.js';
import { TRANSACTIONS } from './specs/transactions.js';

/** A table entry with its derived fields. */
export interface Command {
  readonly id: number;
  /** Lower case; `config|get` for a subcommand. */
  readonly name: string;
  readonly arity: number;
  readonly group: Group;
  readonly flags: ReadonlySet<CommandFlag>;
  /** Explicit and implied ACL categories, in Redis's order. */
  readonly categories: readonly Category[];
  readonly keys: readonly KeySpec[];
  readonly place: Place;
  /** It may have several keys and cannot be split by key, so it runs on locked shards if they differ. */
  readonly isCrossShard: boolean;
  /** It gets the OOM error while memory is full: it has the flag `denyoom`, and does not just move a list's element. */
  readonly isRefusedWhenFull: boolean;
  /** Clients cannot send it. */
  readonly internal: boolean;
  /** The name of its constant in the engine's source, when the engine runs it. */
  readonly constant: string | undefined;
  /** The original entry. For a subcommand, the command-only fields are absent. */
  readonly spec: CommandSpec;
  /** For memcached requests: the Redis command whose ACL permission is required. */
  readonly needs: string | undefined;
  /** Name of the command that it is a subcommand of. */
  readonly container: string | undefined;
  /** Keyed by short name (`get`), in definition order. */
  readonly subcommands: ReadonlyMap<string, Command>;
}

const ENTRIES: readonly CommandSpec[] = [
  ...STRINGS,
  ...BITS,
  ...HYPERLOGLOG,
  ...CACHE,
  ...HASHES,
  ...HASH_EXPIRY,
  ...LISTS,
  ...SETS,
  ...SORTED_SETS,
  ...SORTED_SET_ALGEBRA,
  ...GEO,
  ...STREAMS,
  ...JSON_COMMANDS,
  ...BLOOM,
  ...SEARCH,
  ...KEY_COMMANDS,
  ...SORT,
  ...CONNECTION,
  CLIENT,
  ...TRANSACTIONS,
  ...PUBSUB,
  ...INTROSPECTION,
  ...DIAGNOSTICS,
  ...SERVER,
  ...CLUSTER,
  GROUP,
  SENTINEL,
  ...SCRIPTING,
];

/** All commands in the order of their ids: the one with id n is element n - 1. */
export const COMMANDS: readonly Command[] = build();

/** The commands that clients can send, without their subcommands. */
export const PUBLIC_COMMANDS: readonly Command[] = COMMANDS.filter((c) => !c.internal && c.container === undefined);

const BY_NAME: ReadonlyMap<string, Command> = new Map(PUBLIC_COMMANDS.map((command) => [command.name, command]));
const BY_FULL_NAME: ReadonlyMap<string, Command> = new Map(COMMANDS.map((command) => [command.name, command]));

export function commandById(id: number): Command | undefined {
  return COMMANDS[id - 1];
}

/** Looks up a public command, ignoring case. */
export function commandByName(name: string): Command | undefined {
  return BY_NAME.get(name.toLowerCase());
}

/** Looks up a subcommand, ignoring case. */
export function subcommandByName(container: Command, name: string): Command | undefined {
  return container.subcommands.get(name.toLowerCase());
}

/** Looks up a public command by `name` or `name|subcommand`. */
export function commandByFullName(name: string): Command | undefined {
  const [first = '', second, ...rest] = name.split('|');
  const command = commandByName(first);
  if (command === undefined || second === undefined) return command;
  return rest.length === 0 ? subcommandByName(command, second) : undefined;
}

/** The id of any command, including internal ones (`mget|part`) and subcommands. Throws if there is none. */
export function commandId(name: string): number {
  const command = BY_FULL_NAME.get(name);
  if (command === undefined) throw new Error(`no command '${name}'`);
  return command.id;
}

/** An entry that has no id yet. */
interface Draft {
  readonly spec: CommandSpec;
  readonly container?: string;
  readonly internal?: InternalSpec;
}

function build(): readonly Command[] {
  const commands = drafts().map((draft, index) => resolve(draft, index + 1));
  if (commands.length >= COMMAND_MAX) throw new Error(`more than ${COMMAND_MAX - 1} commands`);
  const byName = new Map(commands.map((command) => [command.name, command]));
  if (byName.size !== commands.length) throw new Error('two commands have one name');
  for (const command of commands) {
    if (command.container === undefined) continue;
    byName.get(command.container)?.subcommands.set(command.name.slice(command.container.length + 1), command);
  }
  return commands;
}

function drafts(): readonly Draft[] {
  const named: Draft[] = ENTRIES.map((spec) => ({ spec }));
  const subcommands = ENTRIES.flatMap((entry) => (entry.subcommands ?? []).map((sub) => subcommandOf(entry, sub)));
  const internal = INTERNAL.map((entry): Draft => ({ spec: asCommand(entry), internal: entry }));
  const all = [...named, ...subcommands, ...internal];
  const onShards = all.filter(({ spec }) => isOnShard(spec));
  onShards.sort((a, b) => rankOf(a.spec.name) - rankOf(b.spec.name));
  return [...onShards, ...all.filter(({ spec }) => !isOnShard(spec))];
}

/** A command missing from numbers.ts sorts last, and a test fails until it is added. */
function rankOf(name: string): number {
  const place = NUMBERED.indexOf(name);
  return place < 0 ? NUMBERED.length : place;
}

function isOnShard(spec: CommandSpec): boolean {
  return (spec.place ?? 'acceptor') !== 'acceptor';
}

function subcommandOf(entry: CommandSpec, sub: SubcommandSpec): Draft {
  return { spec: { ...sub, name: `${entry.name}|${sub.name}`, group: entry.group }, container: entry.name };
}

function asCommand({ name, arity, keys, write, denyOom, uses = [], place = 'shard' }: InternalSpec): CommandSpec {
  const [first, last] = keys ?? [0, 0];
  return {
    name,
    arity,
    group: 'server',
    since: '',
    summary: 'Used by the server itself.',
    place,
    flags: [
      ...(write ? (['write'] as const) : []),
      ...(denyOom ? (['denyoom'] as const) : []),
      // A command without keys exposes no data, so it may run while loading.
      ...(keys === undefined ? (['loading'] as const) : []),
    ],
    keys: first === 0 ? [] : [{ ...keyAt(first, write ? 'RW' : 'RO', ...uses), last: last < 0 ? last : last - first }],
  };
}

function resolve({ spec, container, internal }: Draft, id: number): Command & { subcommands: Map<string, Command> } {
  const flags = new Set(spec.flags);
  const keys = spec.keys ?? [];
  return {
    id,
    name: spec.name,
    arity: spec.arity,
    group: spec.group,
    flags,
    categories: categoriesOf(flags, spec.categories),
    keys,
    place: spec.place ?? 'acceptor',
    isCrossShard: spec.place === 'shard' && internal === undefined && spec.split === undefined && mayHaveSeveral(spec),
    isRefusedWhenFull: flags.has('denyoom') && !/^b?(lmove|rpoplpush)$/.test(spec.name),
    internal: internal !== undefined,
    needs: internal?.needs,
    constant: isOnShard(spec) ? (internal?.constant ?? constantOf(spec.name)) : undefined,
    spec,
    container,
    subcommands: new Map(),
  };
}

/** `mget|part` becomes MGET_PART, `_hold` HOLD. */
function constantOf(name: string): string {
  return name.replace(/^_/, '').replace(/[|.-]/g, '_').toUpperCase();
}

function mayHaveSeveral({ keys = [], keyPatterns }: CommandSpec): boolean {
  return keyPatterns === true || keys.length > 1 || keys.some(({ last, counted }) => last !== 0 || counted);
}

/** Whether the acceptor passes the command to its shards as a frame, without decoding the arguments. */
export function runsAsFrame(command: Command | undefined): boolean {
  return command !== undefined && (command.isCrossShard || command.spec.split !== undefined);
}

/**
 * A command's ACL categories: those of its entry and those that follow from its flags. The rule is Redis's own; the
 * result is in Redis's order.
 */
function categoriesOf(flags: ReadonlySet<CommandFlag>, explicit: readonly Category[] | undefined): readonly Category[] {
  const found = new Set<Category>(explicit);
  if (flags.has('write')) found.add('write');
  if (flags.has('readonly') && !found.has('scripting')) found.add('read');
  if (flags.has('admin')) found.add('admin').add('dangerous');
  if (flags.has('pubsub')) found.add('pubsub');
  if (flags.has('blocking')) found.add('blocking');
  found.add(flags.has('fast') ? 'fast' : 'slow');
  return CATEGORIES.filter((category) => found.has(category));
}
