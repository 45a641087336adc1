/** A *flow* is what a program does for one task, such as taking a lock and releasing it. It waits for each reply. */
import { hash } from 'node:crypto';
import { type Reply, RespClient, type Words } from '../support/resp-client.js';
import type { Options, WAYS } from './options.js';
import type { Target } from './targets.js';

export type Step = () => Promise<unknown>;
/** Sends commands in one write, and resolves to the last reply. It rejects if any is an error. */
export type Ask = (...commands: Words[]) => Promise<Reply>;

/** One of the clients that repeat a flow. */
export interface Worker {
  readonly target: Target;
  /** The prefix of its keys and channels. */
  readonly own: string;
  /** Closes what the flow has opened. */
  readonly opened: AsyncDisposableStack;
}

export interface Flow {
  readonly way: (typeof WAYS)[number];
  readonly name: string;
  /** Connects, and stores the flow's data. */
  readonly prepare: (worker: Worker) => Promise<Step>;
  /** The same work in Redis's protocol, if the peers lack the way. */
  readonly asRedis?: Flow['prepare'];
}

export interface Input {
  readonly value: string;
  /** The names of fields, members or keys. */
  readonly names: readonly string[];
}

/** ASCII that compresses about as well as JSON does, and needs no escaping. */
function textOf(bytes: number): string {
  let text = '';
  for (let i = 0; text.length < bytes; i++)
    text += `id:${i},token:${hash('md5', `${i}`).slice(0, 8 + (i % 9))},state:open;`;
  return text.slice(0, bytes);
}

/** Related flows. Some run with a small and a large value, and some with few and many small ones. */
export interface Family {
  readonly unsized?: readonly Flow[];
  readonly ofValue: (input: Input) => Flow[];
  readonly ofCount: (input: Input) => Flow[];
}

export function flowsOf({ unsized = [], ofValue, ofCount }: Family, { small, large, few, many }: Options): Flow[] {
  const sized = (make: Family['ofValue'], label: string, bytes: number, length: number): Flow[] => {
    const input = { value: textOf(bytes), names: Array.from({ length }, (_, i) => `item:${i}`) };
    return make(input).map((flow) => ({ ...flow, name: `${flow.name}: ${label}` }));
  };
  return [
    ...unsized,
    ...[small, large].flatMap((bytes) => sized(ofValue, `${bytes} B`, bytes, 1)),
    ...[few, many].flatMap((count) => sized(ofCount, `${count}`, small, count)),
  ];
}

export function askerOf(client: RespClient): Ask {
  return async (...commands) => {
    const replies = await client.pipeline(commands);
    const error = replies.flat().find((reply) => reply instanceof Error);
    if (error !== undefined) throw error;
    return replies.at(-1) as Reply;
  };
}

export async function connect({ target, opened }: Worker): Promise<Ask> {
  return askerOf(opened.adopt(await RespClient.connect(target.port), (client) => client.close()));
}

/** A flow that sends the same commands each time, after those of `first`. */
export const repeating =
  (commands: (own: string) => Words[], first?: (own: string) => Words[]): Flow['prepare'] =>
  async (worker) => {
    const [ask, repeated] = [await connect(worker), commands(worker.own)];
    if (first !== undefined) await ask(...first(worker.own));
    return () => ask(...repeated);
  };

/** A server that answers quickly and wrongly must not get a figure. */
export function expectSame(actual: unknown, expected: unknown): void {
  if (actual !== expected) throw new Error(`the reply was ${String(actual).slice(0, 80)}`);
}
