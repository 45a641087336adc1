/**
 * A plain client's blocking command on keys of several slots, under `cluster-cross-slot split`. It is tried under the locks of
 * all its keys, without blocking, and again whenever one of them has changed. So it never holds an element while it waits.
 *
 * Next: key-changes.ts.
 */
import { type BlockEnd, UNBLOCKED } from '../../../acceptor/clients/blocked.js';
import { type Answer, NO_REPLY } from '../../../acceptor/clients/handler.js';
import { latin1 } from '../../../config/commands/ascii.js';
import { eachKey, isWord, spanOf } from '../../../config/commands/find-keys.js';
import type { KeySpec } from '../../../config/commands/key-spec.js';
import type { Command } from '../../../config/commands/table.js';
import { Failure, Raw } from '../../../rings/messages/value.js';
import { LOCKED } from '../../partition/locks/lock-client.js';
import { answerOf, isNull, type Received } from '../../partition/routing/call.js';
import { named } from '../session/private-shard.js';
import { beginAlone, type Context, onlyReply, underLocks } from './command.js';
import { decoded } from './copies.js';
import { asFailure } from './errors.js';
import { KeyChanges } from './key-changes.js';
import type { SplitUnit, UnitParts } from './unit.js';
import { dialectOf } from './unit.js';

const XREVRANGE = named('xrevrange');
const LAST_ENTRY = ['+', '-', 'count', '1'].map((word) => Buffer.from(word));
/** A client that closes its end right after its request, as netcat does, is taken to read for this long. */
const HALF_CLOSED_MS = 100;
/** The answer of an attempt that has found nothing. */
const NOTHING = new Failure('ERR nothing was found');

/** The blocked clients of one node. */
interface Waiters {
  readonly changes: KeyChanges;
  /**
   * By command and keys: resolves when the last client that waits for them has left. Only the first of those is tried,
   * since the others would find nothing either.
   */
  readonly queues: Map<string, Promise<unknown>>;
}

const WAITERS = new WeakMap<UnitParts['routing'], Waiters>();

/** In milliseconds; 0 for none. Undefined if the command does not block. The engine has accepted the arguments. */
function timeoutOf(command: Command, args: readonly Uint8Array[]): number | undefined {
  const spec = command.keys[0] as KeySpec;
  if (command.group === 'stream') {
    const options = args.slice(0, spanOf(command, spec, args)[0]);
    const at = options.findLastIndex((word, i) => isWord(word, 'block') && /^\d+$/.test(latin1(options[i + 1] ?? '')));
    return at < 0 ? undefined : Number(latin1(options[at + 1] as Uint8Array));
  }
  const word = args.at(spec.counted ? 0 : command.name.startsWith('blmove') ? 4 : -1) as Uint8Array;
  return Math.ceil(1000 * Number(latin1(word))) || 0;
}

export async function splitBlocking(context: Context): Promise<Answer> {
  await beginAlone(context);
  return new BlockedCall(context).run();
}

class BlockedCall {
  readonly #context: Context;
  #args: readonly Uint8Array[];
  /** The reply of the last attempt that has found nothing. */
  #empty: Received = [];
  #end: BlockEnd | undefined;
  /** Ends the present sleep. */
  #wake = (): void => {};

  constructor(context: Context) {
    this.#context = context;
    this.#args = context.args;
  }

  async run(): Promise<Answer> {
    const { server, client, connection, command, args } = this.#context;
    // The wait for the locks may outlast the client.
    connection.watch(true);
    const first = await this.#attempt().finally(() => connection.watch(false));
    if (first !== NOTHING) return first;
    const timeoutMs = timeoutOf(command, args);
    if (timeoutMs === undefined || !client.mayBlock) return answerOf(this.#empty);
    void server.blocked.wait(client, 'keys', timeoutMs, true).then((end) => {
      this.#end = end;
      this.#wake();
    });
    if (client.isGone || connection.hasHungUp) server.blocked.end(client, 'timeout');
    connection.setAsleep(true);
    connection.onAnswered?.();
    try {
      const answer = await this.#waitInQueue();
      if (answer !== NOTHING) return answer;
      if (this.#end === 'recalled' && !client.isGone) this.#end = await server.blocked.wait(client, 'keys');
      if (this.#end === 'error') return UNBLOCKED;
      return new Raw(Buffer.from(dialectOf(this.#context).protocol === 3 ? '_\r\n' : '*-1\r\n'));
    } finally {
      connection.setAsleep(false);
      server.blocked.end(client, 'done');
    }
  }

  async #waitInQueue(): Promise<Answer> {
    const { server, client, command } = this.#context;
    const { database } = dialectOf(this.#context);
    const isStream = command.group === 'stream';
    const keys = [...eachKey(command, this.#args)]
      .filter(({ spec }) => isStream || spec.uses.includes('delete'))
      .map(({ key }) => key);
    const { changes, queues } = WAITERS.getOrInsertComputed(server.routing, () => ({
      changes: new KeyChanges(server),
      queues: new Map(),
    }));
    const hasOptions = isStream || command.name.endsWith('movem');
    const name = JSON.stringify([database, command.name, ...(hasOptions ? this.#args : keys).map(latin1)]);
    const ahead = queues.get(name);
    const left = Promise.withResolvers<void>();
    const last: Promise<unknown> = Promise.all([ahead, left.promise]).then(
      () => queues.get(name) === last && queues.delete(name),
    );
    queues.set(name, last);
    try {
      if (ahead !== undefined) await this.#sleep([ahead]);
      while (this.#end === undefined) {
        const rounds = keys.map((key) => changes.roundOf(client, database, key));
        await Promise.all(rounds.map(({ begun }) => begun));
        const answer = await this.#attempt();
        if (answer !== NOTHING) return answer;
        await this.#sleep(rounds.map(({ ended }) => ended));
      }
      return NOTHING;
    } finally {
      left.resolve();
    }
  }

  /** Until one of the events, or the end of the wait. A race with one promise for that end would leak in an endless wait. */
  async #sleep(events: readonly Promise<unknown>[]): Promise<void> {
    if (this.#end !== undefined) return;
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#wake = resolve;
    await Promise.race([promise, ...events]);
  }

  #attempt(): Promise<Answer> {
    const { server, client, connection, command } = this.#context;
    const dialect = dialectOf(this.#context);
    const since = server.elapsed();
    return underLocks(this.#context, async (unit) => {
      const locked = await unit.send([], dialect, false);
      if (locked instanceof Failure) return locked;
      // An element must not be taken for a client that has gone while it waited for the locks.
      if (client.isGone) return NO_REPLY;
      if (this.#end !== undefined) return NOTHING;
      if (connection.hasHungUp && server.elapsed() - since > HALF_CLOSED_MS) return LOCKED;
      const reply = onlyReply(await unit.call(command, this.#args, dialect));
      if (!isNull(reply)) return answerOf(reply);
      this.#empty = reply;
      return command.name === 'xread' ? this.#fixIds(unit).then(() => NOTHING, asFailure) : NOTHING;
    });
  }

  /** XREAD's `$` and `+` mean the end that a stream has now, and not at the next attempt. */
  async #fixIds(unit: SplitUnit): Promise<void> {
    const { server, command } = this.#context;
    const args = [...this.#args];
    const [start, end] = spanOf(command, command.keys[0] as KeySpec, args);
    for (const [i, key] of args.slice(start, end).entries()) {
      if (!['$', '+'].includes(latin1(args[end + i] as Uint8Array))) continue;
      const last = onlyReply(await unit.call(XREVRANGE, [key, ...LAST_ENTRY], dialectOf(this.#context)));
      const entries = (await decoded(server.slices, last)) as [Buffer][];
      args[end + i] = entries[0]?.[0] ?? Buffer.from('0-0');
    }
    this.#args = args;
  }
}
