/**
 * Keeps the index definitions of all groups alike. Each group has them in its own log, and the owner of the first bin
 * decides which exist. It gains an index first and loses it last, so a change that has failed halfway can be repeated.
 * Only groups with bins of database 0 must follow it: a flush reaches no others.
 */
import type { Reply } from '../../../acceptor/clients/in-process/reply-parser.js';
import { type Failure, OK, type Status } from '../../../rings/messages/value.js';
import { type ByteString, bytesOf, isSameSource, type Source, sourceOf } from '../../search/definition.js';
import { INDEX_DIFFERS, INDEX_EXISTS, UNKNOWN_INDEX } from '../../search/indexes.js';
import type { Groups } from '../groups.js';
import { binsOfDatabase, type Claim, type GroupId, liveGroups } from '../protocol/map.js';
import { type Everywhere, failureOfGroup } from './everywhere.js';

interface Parts {
  readonly groups: Groups;
  readonly everywhere: Everywhere;
}

const decider = ({ everywhere }: Parts): GroupId => (everywhere.map.claims[0] as Claim).owner;
const holders = ({ everywhere }: Parts): GroupId[] => everywhere.ownersOf(binsOfDatabase(0));
const isOwn = ({ groups }: Parts, group: GroupId): boolean => group === groups.state?.id && !groups.isDeparting;

/** Runs a command in one group alone. Throws a Failure. */
async function call(parts: Parts, group: GroupId, name: string, args: Source = []): Promise<Reply> {
  const { groups, everywhere } = parts;
  const request = [name, ...args.map(bytesOf)] as const;
  const options = {
    purpose: 'indexes',
    writes: name !== 'ft._definitions',
    wantsBytes: true,
    timeoutMs: everywhere.timeoutMs,
  };
  try {
    return await (isOwn(parts, group)
      ? everywhere.own.call(0, request)
      : groups.links.callGroup(group, request, options));
  } catch (error) {
    throw failureOfGroup(group, error, options.writes);
  }
}

/** Resolves to the failure if it is one of the expected ones. */
function attempt(work: Promise<Reply>, ...expected: string[]): Promise<Failure | undefined> {
  return work.then(
    () => undefined,
    (failure: Failure) => (expected.includes(failure.text) ? failure : Promise.reject(failure)),
  );
}

const createIn = (parts: Parts, group: GroupId, source: Source): Promise<Failure | undefined> =>
  attempt(call(parts, group, 'ft.create', source), INDEX_EXISTS, INDEX_DIFFERS);

const dropIn = (parts: Parts, group: GroupId, name: ByteString): Promise<Failure | undefined> =>
  attempt(call(parts, group, 'ft.dropindex', [name]), UNKNOWN_INDEX);

/** During an upgrade, a group may lack the command. */
async function definitionsIn(parts: Parts, group: GroupId): Promise<Source[]> {
  const reply = await call(parts, group, 'ft._definitions').catch((failure: Failure) =>
    failure.text.startsWith('ERR unknown command') ? [] : Promise.reject(failure),
  );
  return (reply as Buffer[][]).map(sourceOf);
}

/** Changes the groups besides `first`. Throws if that fails for one of `required`; the others are only tried. */
async function changeOthers(
  parts: Parts,
  first: GroupId,
  required: readonly GroupId[],
  change: (group: GroupId) => Promise<unknown>,
): Promise<void> {
  const isReached = (id: GroupId): boolean => required.includes(id) || isOwn(parts, id) || parts.groups.isUp(id);
  const others = liveGroups(parts.everywhere.map).filter(({ id }) => id !== first && isReached(id));
  const results = await Promise.allSettled(others.map(({ id }) => change(id)));
  for (const [i, result] of results.entries()) {
    if (result.status === 'rejected' && required.includes(others[i]?.id as GroupId)) throw result.reason;
  }
}

/** If the same definition exists already, that is an error, but groups that lack it get it. */
export async function createEverywhere(parts: Parts, source: Source): Promise<Status | Failure> {
  const first = decider(parts);
  const refusal = await createIn(parts, first, source);
  if (refusal?.text === INDEX_DIFFERS) return refusal;
  await changeOthers(parts, first, refusal === undefined ? holders(parts) : [], async (group) => {
    if ((await createIn(parts, group, source))?.text !== INDEX_DIFFERS) return;
    await dropIn(parts, group, source[0] as ByteString);
    await createIn(parts, group, source);
  });
  return refusal ?? OK;
}

export async function dropEverywhere(parts: Parts, name: ByteString): Promise<Status | Failure> {
  const last = decider(parts);
  await changeOthers(parts, last, holders(parts), (group) => dropIn(parts, group, name));
  return (await dropIn(parts, last, name)) ?? OK;
}

/** The definitions that count, or undefined if they are this group's. */
export async function decidingDefinitions(parts: Parts): Promise<Source[] | undefined> {
  const group = decider(parts);
  return isOwn(parts, group) ? undefined : definitionsIn(parts, group);
}

/** Gives the definitions to a group that is about to get bins, unless it has some of database 0. */
export async function copyIndexes(parts: Parts, to: GroupId): Promise<void> {
  if (holders(parts).includes(to)) return;
  // In this order, an index that is being created is never taken for a leftover.
  const present = await definitionsIn(parts, to);
  const wanted = await definitionsIn(parts, decider(parts));
  const lacks = (sources: readonly Source[], source: Source): boolean =>
    !sources.some((other) => isSameSource(other, source));
  for (const source of present) if (lacks(wanted, source)) await dropIn(parts, to, source[0] as ByteString);
  for (const source of wanted) if (lacks(present, source)) await createIn(parts, to, source);
}
