/**
 * Searches for an order in which a single server gives the replies that a cluster has given to concurrent requests. The
 * server is the model, so this knows no command.
 */
import { isDeepStrictEqual } from 'node:util';
import { plain, type RawClient, request } from '../../support/raw-client.js';
import type { Words } from './requests.js';

/** A command, or a transaction from MULTI to EXEC. */
export type Request = readonly Words[];

export interface Call {
  readonly client: number;
  readonly request: Request;
  /** All that it may use. */
  readonly keys: readonly string[];
  /** The places of these two events among those of all calls. */
  readonly sentAt: number;
  readonly answeredAt: number;
  readonly reply: unknown;
}

/** For each key, its DUMP in hexadecimal after a `+` if it has a TTL, and after a `-` if not. Empty if it is missing. */
type State = Readonly<Record<string, string>>;

/** No TTL of a call may end during a search. */
const TTL_MS = 100_000_000;

const sharesKey = (a: Call, b: Call): boolean => a.keys.some((key) => b.keys.includes(key));

/** A connection's requests in flight are ordered only on each key. */
const precedes = (a: Call, b: Call): boolean =>
  a.answeredAt < b.sentAt || (a.client === b.client && a.sentAt < b.sentAt && sharesKey(a, b));

/** Resolves to the new state of the call's keys, or to undefined if the server's reply is another. */
async function apply(server: RawClient, call: Call, state: State): Promise<State | undefined> {
  const { keys } = call;
  const isCommand = call.request.length === 1;
  const restore = (key: string, value = ''): Words[] =>
    value === '' ? [] : [['RESTORE', key, value[0] === '+' ? TTL_MS : 0, Buffer.from(value.slice(1), 'hex')]];
  const commands: Words[] = [
    ['DEL', ...keys],
    ...keys.flatMap((key) => restore(key, state[key])),
    // A blocking command counts as its last attempt, and in a transaction it does not wait.
    ...(isCommand ? [['MULTI'], ...call.request, ['EXEC']] : call.request),
    ...keys.flatMap((key) => [
      ['DUMP', key],
      ['PERSIST', key],
    ]),
  ];
  server.send(Buffer.concat(commands.map((words) => request(...words))));
  const [reply, ...after] = (await server.replies(commands.length)).slice(-1 - 2 * keys.length);
  if (!isDeepStrictEqual(plain(reply), isCommand ? [call.reply] : call.reply)) return undefined;
  const stateOf = ([dump, hasTtl]: unknown[]) =>
    Buffer.isBuffer(dump) ? `${hasTtl === 1 ? '+' : '-'}${dump.toString('hex')}` : '';
  return Object.fromEntries(keys.map((key, i) => [key, stateOf(after.slice(2 * i))]));
}

function describe({ client, request: commands, sentAt, answeredAt, reply }: Call): string {
  const text = commands.map((words) => words.join(' ').replace(/^EVAL .*return out/s, 'EVAL ...')).join('; ');
  return `  client ${client}, from ${sentAt} to ${answeredAt}: ${text} -> ${JSON.stringify(reply)}`;
}

/** Rejects if there is no such order. All keys are missing at first. */
export async function checkOrder(server: RawClient, calls: readonly Call[]): Promise<void> {
  const keys = [...new Set(calls.flatMap((call) => call.keys))];
  const outcomes = new Map<string, Promise<State | undefined>>();
  const deadEnds = new Set<string>();
  let fewest = calls;

  async function search(left: readonly Call[], state: State): Promise<boolean> {
    if (left.length === 0) return true;
    if (left.length < fewest.length) fewest = left;
    const name = `${left.map(({ sentAt }) => sentAt)} ${keys.map((key) => state[key])}`;
    if (deadEnds.has(name)) return false;
    const ready = left.filter((call) => !left.some((other) => precedes(other, call)));
    // A call that is ahead of all others on its keys loses nothing by going first.
    const isAhead = (call: Call) => left.every((one) => one === call || !sharesKey(call, one) || precedes(call, one));
    const ahead = ready.find(isAhead);
    for (const call of ahead === undefined ? ready : [ahead]) {
      const input = `${call.sentAt} ${call.keys.map((key) => state[key])}`;
      const changed = await outcomes.getOrInsertComputed(input, () => apply(server, call, state));
      if (changed === undefined) continue;
      const rest = left.filter((other) => other !== call);
      if (await search(rest, { ...state, ...changed })) return true;
    }
    deadEnds.add(name);
    return false;
  }

  // The order of the replies is the likeliest.
  const sorted = calls.toSorted((a, b) => a.answeredAt - b.answeredAt);
  if (await search(sorted, {})) return;
  const lines = calls.map((call) => `${fewest.includes(call) ? '?' : ' '}${describe(call)}`);
  throw new Error(['no order gives these replies; the longest one lacks those with a ?', ...lines].join('\n'));
}
