/** `client.multi()`: runs the client's ordinary methods against a recorder, and answers them from the reply of EXEC. */
import { type Reply, ReplyError } from '../../acceptor/clients/in-process/reply-parser.js';
import type { Word } from '../../acceptor/clients/in-process/request-writer.js';
import type { Caller } from './connection.js';
import { KeyMethods } from './key-methods.js';

/** A watched key has changed, so the transaction did not run. */
export class WatchError extends Error {
  override readonly name = 'WatchError';

  constructor() {
    super('a watched key has changed');
  }
}

/** Methods that wait, or that are not one command. */
const EXCLUDED = [
  ...(['ready', 'close', 'pending', 'isClosed', 'scan', 'hscan', 'sscan', 'zscan'] as const),
  ...(['callBlocking', 'blpop', 'brpop', 'blmpop', 'blmove', 'bzpopMin', 'bzpopMax', 'bzmpop'] as const),
];

type MethodName = Exclude<keyof KeyMethods & string, (typeof EXCLUDED)[number]>;

/** The parameters of a method with up to two overloads. */
type ParametersOf<F> = F extends { (...args: infer A): unknown; (...args: infer B): unknown } ? A | B : never;

/** A transaction that is being built. `Results` are the results of the methods called so far. */
export type Multi<Results extends unknown[] = []> = {
  [Name in MethodName]: (
    ...args: ParametersOf<KeyMethods[Name]>
  ) => Multi<[...Results, Awaited<ReturnType<KeyMethods[Name]>>]>;
} & {
  /** Rejects with the first error. A command that fails while it runs does not stop or undo the others. */
  exec(): Promise<Results extends [] ? unknown[] : Results>;
  /** Returns each command's outcome. Rejects only if the transaction as a whole fails. */
  execSettled(): Promise<PromiseSettledResult<unknown>[]>;
};

type Execute = (requests: readonly (readonly Word[])[], wantsBytes: boolean) => Promise<Reply[] | null>;
type Step = (methods: KeyMethods) => Promise<unknown>;

interface Recorded {
  readonly words: readonly Word[];
  readonly wantsBytes: boolean;
  readonly answer: (reply: Reply) => void;
}

export function createMulti(execute: Execute): Multi {
  const steps: Step[] = [];
  const ends = {
    execSettled: async () => Promise.allSettled(await run(steps, execute)),
    exec: async () => (await ends.execSettled()).map(resultOf),
  };
  const multi: object = new Proxy(ends, {
    get(target, name) {
      if (name in target || !isMethodName(name)) return Reflect.get(target, name);
      return (...args: unknown[]) => {
        steps.push((methods) => Reflect.apply(methods[name], methods, args));
        return multi;
      };
    },
  });
  return multi as Multi;
}

function isMethodName(name: string | symbol): name is MethodName {
  return typeof name === 'string' && name in KeyMethods.prototype && !(EXCLUDED as string[]).includes(name);
}

function resultOf(outcome: PromiseSettledResult<unknown>): unknown {
  if (outcome.status === 'rejected') throw outcome.reason;
  return outcome.value;
}

/** Sends the transaction before it yields, so that it keeps its place among the client's calls. */
async function run(steps: readonly Step[], execute: Execute): Promise<Promise<unknown>[]> {
  const recorder = new Recorder();
  const { calls } = recorder;
  const methods = new KeyMethods(recorder);
  const results: Promise<unknown>[] = [];
  for (const step of steps) {
    const result = step(methods);
    if (recorder.hasWait) throw new TypeError('a command in a transaction cannot wait');
    // A method that has sent nothing has rejected its arguments.
    if (results.push(result) !== calls.length) await result;
  }
  const hasBytes = calls.some(({ wantsBytes }) => wantsBytes);
  const requests = calls.map(({ words }) => words);
  const replies = await execute(requests, hasBytes);
  if (replies === null) throw new WatchError();
  for (const [i, { wantsBytes, answer }] of calls.entries()) {
    answer(hasBytes === wantsBytes ? (replies[i] as Reply) : asText(replies[i] as Reply));
  }
  return results;
}

class Recorder implements Caller {
  readonly calls: Recorded[] = [];
  readonly pending = 0;
  readonly isClosed = false;
  hasWait = false;

  call(words: readonly Word[], wantsBytes = false): Promise<Reply> {
    return new Promise((resolve, reject) => {
      const answer = (reply: Reply): void => (reply instanceof ReplyError ? reject(reply) : resolve(reply));
      this.calls.push({ words, wantsBytes, answer });
    });
  }

  async wait(): Promise<Reply> {
    this.hasWait = true;
    return null;
  }

  async ready(): Promise<void> {}

  async close(): Promise<void> {}
}

function asText(reply: Reply): Reply {
  if (Buffer.isBuffer(reply)) return reply.toString();
  if (Array.isArray(reply)) return reply.map(asText);
  if (reply instanceof Set) return new Set([...reply].map(asText));
  return reply instanceof Map ? new Map([...reply].map(([name, value]) => [asText(name), asText(value)])) : reply;
}
