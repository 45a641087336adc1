/**
 * Requests that append to one list or read its length, and the properties of their history. A script stores what it has
 * seen and drawn, so the final data shows whether its writes were applied to the state that it ran on.
 */
import type { Arg } from '../../support/resp.js';
import { must } from '../failure.js';

export const STEPS_MAX = 5000;

/**
 * The list `all` gets `<id>:<its length before>`, and `@` from a plain write, which cannot know that. The set `unseen`
 * gets the members that `pool` has when the script's writes are applied, and did not have when it ran.
 */
const APPEND = `local id = ARGV[1]
if id == '' then return redis.call('LLEN', 'all') end
local length = redis.call('RPUSH', 'all', id .. ':' .. redis.call('LLEN', 'all'))
redis.call('SADD', 'bag', id .. 'a', id .. 'b')
redis.call('SRANDMEMBER', 'bag')
redis.call('SADD', 'drawn', redis.call('SPOP', 'bag'))
redis.call('RPUSH', 'ids', redis.call('XADD', 'stream', '*', 'id', id))
redis.call('SET', 'brief' .. length % 4, id, 'PX', 40)
if ARGV[2] == 'any' then redis.call('MSET', 'some key', redis.call('RANDOMKEY'), 'size', redis.call('DBSIZE')) end
redis.call('SUNIONSTORE', 'unseen', 'unseen', 'pool')
redis.call('SREM', 'unseen', '', unpack(redis.call('SMEMBERS', 'pool')))
redis.call('PUBLISH', 'news', id)
if ARGV[2] == 'abort' then for i = 1, ${STEPS_MAX} do end end
if ARGV[2] == 'fail' then error('after ' .. length .. ' elements') end
return length`;
/** Reads after the script's writes, so `after` must equal its reply. */
const TRANSACTION_END: Arg[][] = [['LLEN', 'all'], ['EXEC']];

export const KINDS = [
  'script',
  'script',
  'script',
  'failing',
  'idle',
  'idle',
  'plain',
  'transaction',
  'mixed',
  'read',
  'drawing',
  'aborted',
  'watching',
  'message',
] as const;
type Kind = (typeof KINDS)[number];

export interface Operation {
  readonly id: string;
  readonly kind: Kind;
  readonly client: object;
  readonly calledAt: number;
  returnedAt: number;
  outcome: 'unknown' | 'refused' | 'done';
  /** The list's length as of the operation. */
  length: number;
}

const appends = ({ kind }: Operation): boolean => kind !== 'idle' && kind !== 'read';
const runsScript = ({ kind }: Operation): boolean => ['script', 'failing', 'mixed', 'watching'].includes(kind);

/** The last command's reply is the operation's. */
export function commandsOf({ id, kind }: Operation): Arg[][] {
  const script = ['EVAL', APPEND, 0, id, 'any'];
  const push = ['RPUSH', 'all', `${id}:@`];
  return {
    script: [script],
    failing: [['EVAL', APPEND, 0, id, 'fail']],
    idle: [['EVAL', APPEND, 0, '']],
    plain: [push],
    transaction: [['MULTI'], push, ...TRANSACTION_END],
    mixed: [['MULTI'], ['INCR', 'mixed'], script, ...TRANSACTION_END],
    drawing: [['SADD', 'pool', `${id}a`, `${id}b`, `${id}c`], ['SPOP', 'pool', 2], ['PEXPIRE', 'pool', 20], push],
    aborted: [['EVAL', APPEND, 0, id, 'abort']],
    watching: [['WATCH', 'mixed'], ['MULTI'], script, ...TRANSACTION_END],
    message: [['PUBLISH', 'unheard', id], push],
    read: [['LLEN', 'all']],
  }[kind];
}

export function noteReply(operation: Operation, reply: string): void {
  if (reply.startsWith('*-1') || (operation.kind === 'aborted' && reply.includes('script-max-steps'))) {
    operation.outcome = 'refused';
    return;
  }
  const lengths = [...reply.matchAll(/(?:^:|\n:|after )(\d+)/g)].map((match) => Number(match[1]));
  if (reply.startsWith('-') && (operation.kind !== 'failing' || lengths.length === 0)) {
    must(/^-(UNKNOWNOUTCOME|CLUSTERDOWN|TRYAGAIN|MISCONF|LOADING|EXECABORT)/.test(reply), () => `an error: ${reply}`);
    operation.outcome = reply.startsWith('-UNKNOWNOUTCOME') ? 'unknown' : 'refused';
    return;
  }
  operation.outcome = 'done';
  operation.length = lengths.at(-1) as number;
  if (reply.startsWith('*')) must(lengths.at(-2) === operation.length, () => `a transaction has answered ${reply}`);
}

export interface Data {
  readonly all: readonly string[];
  readonly bag: readonly string[];
  readonly drawn: readonly string[];
  readonly unseen: readonly string[];
  readonly ids: readonly string[];
  readonly streamIds: readonly string[];
}

/** `published` has the messages that subscribers have received. */
export function checkHistory(operations: readonly Operation[], data: Data, published: readonly string[]): void {
  const places = new Map<string, number>();
  for (const [i, element] of data.all.entries()) {
    const [id = '', before] = element.split(':');
    must(!places.has(id), () => `${id} has taken effect twice`);
    must(before === '@' || Number(before) === i, () => `${id} has seen ${before} elements, and follows ${i}`);
    places.set(id, i + 1);
  }
  for (const operation of operations.filter(appends)) {
    const { id, outcome, length } = operation;
    const place = places.get(id);
    must(outcome !== 'refused' || place === undefined, () => `${id} was refused, and has taken effect`);
    const isAnswered = outcome === 'done' || (length !== 0 && place !== undefined);
    must(!isAnswered || place === length, () => `${id} was answered with ${length}, and is at ${place}`);
  }
  must(new Set(published).size === published.length, () => 'a message was sent twice');
  for (const id of published) must(places.has(id), () => `the message of ${id} was sent without its writes`);
  const members = operations
    .filter((one) => runsScript(one) && places.has(one.id))
    .flatMap(({ id }) => [`${id}a`, `${id}b`]);
  must(
    `${[...data.bag, ...data.drawn].sort()}` === `${members.sort()}`,
    () => 'SPOP has not taken what its script got',
  );
  must(`${data.ids}` === `${data.streamIds}`, () => 'XADD has not stored the IDs that its scripts got');
  must(data.unseen.length === 0, () => `a script has not seen ${data.unseen}`);
  checkOrder(operations.filter(({ outcome }) => outcome === 'done'));
  checkLateWrites(
    operations.filter(({ id }) => places.has(id)),
    places,
  );
}

/** A write that got an error and has taken effect precedes all that were sent after the error. */
function checkLateWrites(writes: readonly Operation[], places: ReadonlyMap<string, number>): void {
  for (const { id, returnedAt } of writes.filter(({ outcome }) => outcome === 'unknown')) {
    const later = writes.find(
      (one) => one.calledAt > returnedAt && Number(places.get(one.id)) < Number(places.get(id)),
    );
    must(later === undefined, () => `${id} got an error, and has then overtaken ${later?.id}`);
  }
}

/** An operation sees all that returned before its call, and all that its client sent before it. */
function checkOrder(done: readonly Operation[]): void {
  for (const later of done) {
    const seen = later.length - Number(appends(later));
    for (const earlier of done) {
      if (earlier === later) break;
      if (seen >= earlier.length) continue;
      const precedes = earlier.returnedAt < later.calledAt || earlier.client === later.client;
      must(!precedes, () => `${later.kind} ${later.id} has missed ${earlier.kind} ${earlier.id}`);
    }
  }
}
