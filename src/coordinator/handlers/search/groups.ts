/**
 * A search in a partitioned cluster. The client's node asks each group for the bins that it owns, and again for those
 * that have moved meanwhile. A group gets the client's arguments, since the engine trusts a plan.
 */
import { createHash, randomUUID } from 'node:crypto';
import { type Answer, type CommandContext, type Handlers, Pieces } from '../../../acceptor/clients/handler.js';
import { ReplyError } from '../../../acceptor/clients/in-process/reply-parser.js';
import type { Environment } from '../../../acceptor/environment.js';
import { type Command, commandByName } from '../../../config/commands/table.js';
import { SLOT_BINS } from '../../../engine/layout/bins.js';
import { Failure, OK } from '../../../rings/messages/value.js';
import { failureOfGroup } from '../../partition/everywhere/everywhere.js';
import { decidingDefinitions } from '../../partition/everywhere/indexes.js';
import { coverageOf } from '../../partition/everywhere/part.js';
import { binsOfDatabase, type GroupId } from '../../partition/protocol/map.js';
import { parseDefinition } from '../../search/create.js';
import { type ByteString, bytesOf, type Definition } from '../../search/definition.js';
import type { Round } from '../../search/inquiry.js';
import { inquiryOf, noSuchIndex, readsIndex, wordsOf } from '../../search/reads.js';
import { waiting } from '../partition/everywhere/helpers.js';
import { LEFT, newController } from './leaving.js';
import { askShards, catchUp, currentIndex, indexNamed, type ShardParts } from './shards.js';

type Context = CommandContext<ShardParts & Environment>;

interface Request {
  readonly command: Command;
  readonly words: readonly ByteString[];
  readonly round: Round;
  readonly signal: AbortSignal;
  /** Of the definition for which the user's rights have been checked, and by which the replies are merged. */
  readonly digest: string;
}

/** The bins that a group has searched, one byte each, and its shards' replies. */
type Share = readonly [bins: Uint8Array, ...replies: Buffer[]];

/** A search waits until a new index has been built. */
const SEARCH_MS = 120_000;
const NOTHING: Share = [new Uint8Array()];
/** In place of a round. */
const CANCEL = 'cancel';
/** The searches for other groups by their ids, also those that were cancelled before they arrived. */
const running = new Map<string, AbortController>();

const digestOf = ({ source }: Definition): string => createHash('sha1').update(JSON.stringify(source)).digest('hex');

async function shareOf(context: Context, request: Request, asked: Uint8Array): Promise<Share> {
  const { groups, ports, gate } = context.server;
  const { command, words, round, signal, digest } = request;
  const refusal = gate.refusal(command);
  if (refusal !== undefined) throw new Failure(refusal);
  await catchUp(context);
  const before = groups.state;
  if (before === undefined) return NOTHING;
  const isCovered = (bin: number): boolean => (coverageOf(before, groups.state ?? before)[bin] as number) > 0;
  const bins = asked.filter((bin) => bin < SLOT_BINS && isCovered(bin));
  if (bins.length === 0) return NOTHING;
  const index = indexNamed(context, command, words[0] as ByteString);
  if (digestOf(index.definition) !== digest) throw new Failure('TRYAGAIN the groups define the index differently');
  const plan = inquiryOf(command, index.definition, words).plan(round, bins.length / SLOT_BINS / ports.length);
  const replies = await askShards(context, command, index, { ...plan, bins }, signal);
  // A count cannot be divided, so it is of no use if one of its bins has begun to move.
  return bins.every(isCovered) ? [bins, ...replies] : NOTHING;
}

async function askGroup(context: Context, group: GroupId, request: Request, bins: Uint8Array): Promise<Share> {
  const { state, isDeparting, links } = context.server.groups;
  if (group === state?.id && !isDeparting) return shareOf(context, request, bins);
  const { command, words, round, signal, digest } = request;
  signal.throwIfAborted();
  const id = randomUUID();
  const text = `${round.join(' ')}#${id}`;
  // Release 0.5.0 has another default scorer. A client's own SCORER comes later, and wins.
  const sent = command.name === 'ft.search' ? words.toSpliced(2, 0, 'SCORER', 'BM25STD') : words;
  const message = ['GROUP', 'SEARCH', bins, text, digest, command.name, ...sent.map(bytesOf)];
  const cancel = (): void => {
    const cancelling = ['GROUP', 'SEARCH', '', `${CANCEL}#${id}`, digest, command.name, ''];
    links.callGroup(group, cancelling, { purpose: CANCEL, timeoutMs: SEARCH_MS }).catch(() => {});
  };
  signal.addEventListener('abort', cancel);
  const call = () => links.callGroup(group, message, { purpose: 'search', wantsBytes: true, timeoutMs: SEARCH_MS });
  try {
    // After a broken link, the second attempt goes to another node.
    return (await call().catch((error) => (error instanceof ReplyError ? Promise.reject(error) : call()))) as never;
  } catch (error) {
    throw signal.aborted ? LEFT : failureOfGroup(group, error, false);
  } finally {
    signal.removeEventListener('abort', cancel);
  }
}

/** A group without bins of database 0 need not have the definitions. */
export async function definitionInCluster(context: Context, name: ByteString): Promise<Definition> {
  const { server, command } = context;
  const { state, isDeparting } = server.groups;
  const hasBins = !isDeparting && server.everywhere.ownersOf(binsOfDatabase(0)).some((id) => id === state?.id);
  const sources = hasBins ? undefined : await waiting(context, decidingDefinitions(server));
  if (sources === undefined) return (await currentIndex(context, name)).definition;
  const source = sources.find(([own]) => own === name);
  if (source === undefined) throw noSuchIndex(command, name);
  return parseDefinition(source);
}

/** Resolves to shards' replies that together cover each bin once. */
export function askGroups(
  context: Context,
  definition: Definition,
  words: readonly ByteString[],
  round: Round,
  signal: AbortSignal,
): Promise<Buffer[]> {
  const { everywhere } = context.server;
  const request = { command: context.command, words, round, signal, digest: digestOf(definition) };
  const open = new Set(binsOfDatabase(0));
  const replies: Buffer[] = [];
  // The groups are asked at the same time, so their own waits go to a copy, and the slow log deducts the wait once.
  const inner: Context = Object.create(context);
  const attempt = async (): Promise<Buffer[] | undefined> => {
    const { claims } = everywhere.map;
    const binsOf = (group: GroupId) => Uint8Array.from(open).filter((bin) => claims[bin]?.owner === group);
    const asked = everywhere.ownersOf(open).map((group) => askGroup(inner, group, request, binsOf(group)));
    for (const [bins, ...own] of await Promise.all(asked)) {
      for (const bin of bins) open.delete(bin);
      replies.push(...own);
    }
    return open.size === 0 ? replies : undefined;
  };
  return waiting(context, everywhere.persist(attempt));
}

async function searchForGroup(context: Context): Promise<Answer> {
  const [bins, round, digest, name, ...args] = context.args as [Uint8Array, ...Uint8Array[]];
  const [text, sha, commandName] = wordsOf([round, digest, name] as Uint8Array[]) as [string, string, string];
  const command = commandByName(commandName);
  if (command === undefined || !readsIndex(command) || context.isQueued) throw new Error('this command is no search');
  const [numbers = '', id = randomUUID()] = text.split('#');
  const controller = running.get(id) ?? newController();
  running.set(id, controller);
  if (numbers === CANCEL) {
    controller.abort(LEFT);
    setTimeout(() => running.delete(id), SEARCH_MS).unref();
    return OK;
  }
  const own = numbers.split(' ').map(Number) as unknown as Round;
  const request = { command, words: wordsOf(args), round: own, signal: controller.signal, digest: sha };
  const asked = Uint8Array.from(new Set(bins.subarray(0, SLOT_BINS)));
  const share = await shareOf(context, request, asked).finally(() => running.delete(id));
  const bulks = share.flatMap((bytes) => [`$${bytes.length}\r\n`, bytes, '\r\n']);
  return new Pieces([`*${share.length}\r\n`, ...bulks].map((one) => (Buffer.isBuffer(one) ? one : Buffer.from(one))));
}

export const GROUP_SEARCH_HANDLERS: Handlers<ShardParts & Environment> = { 'group|search': searchForGroup };
