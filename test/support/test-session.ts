/** A Session on a Stack's shards. No thread runs them, so it needs no lock round. */

import { type Command, commandByName, subcommandByName } from '../../src/config/commands/table.js';
import type { ReplySink, UnitSettings } from '../../src/coordinator/transactions/session/contract.js';
import { Session } from '../../src/coordinator/transactions/session/session.js';
import { ARG_EXTERNAL, EXTERNAL_MIN, FRAME_EXTERNALS, FRAME_HEADER } from '../../src/engine/layout/batch.js';
import { CHUNK_HEADER } from '../../src/engine/layout/chunk.js';
import type { MemoryViews } from '../../src/shards/wasm/copy.js';
import { type Arg, bytesOf } from './resp.js';
import type { Stack } from './stack.js';

/** Thrown at a held key, and when `stepsLeft` runs out. */
export class Aborted extends Error {}

const textOf = (arg: Arg): string => Buffer.from(bytesOf(arg)).toString('latin1');
const wordsOf = (...numbers: number[]): Buffer => Buffer.from(Uint32Array.from(numbers).buffer);

export class TestSession extends Session {
  stepsLeft = Number.POSITIVE_INFINITY;
  acquired: number[] = [];
  readonly #stack: Stack;

  constructor(stack: Stack) {
    super(stack.shards, {
      acquire: (shard) => this.acquired.push(shard),
      anyShard: () => 0,
      held: () => {
        throw new Aborted('held');
      },
      step: () => {
        if (--this.stepsLeft < 0) throw new Aborted('out of steps');
      },
    });
    this.#stack = stack;
  }

  /** Begins a unit with a journal. */
  start(unit: Partial<UnitSettings> = {}): this {
    this.acquired = [];
    this.stepsLeft = Number.POSITIVE_INFINITY;
    this.begin({ connection: 1, flags: 0, database: 0, protocol: 2, nowMs: this.#stack.clock.now(), ...unit });
    this.openJournal();
    return this;
  }

  /** These two end the unit, and return the keys of its notes. */
  keep(): string[] {
    this.commit();
    return this.end().map(({ key }) => textOf(key ?? ''));
  }

  undo(): string[] {
    this.rollback();
    return this.keep();
  }

  ask(...words: readonly Arg[]): string {
    const args = words.map((word) => (typeof word === 'number' ? word : textOf(word)));
    const command = commandOf(words) as Command;
    const { bytes, start, end } = this.call(command, args, command.container === undefined ? 1 : 2);
    return bytes.toString('latin1', start, end);
  }

  line(text: string): string {
    return this.ask(...text.split(' '));
  }

  /** Runs the requests as frames, and returns their replies. */
  askFrames(requests: readonly (readonly Arg[])[]): Buffer {
    const pieces: Uint8Array[] = [];
    const sink: ReplySink = {
      write: ({ bytes }, start, end) => pieces.push(bytes.slice(start, end)),
      append: (chunk) => {
        if (Buffer.isBuffer(chunk)) return void pieces.push(chunk);
        sink.write(this.use(chunk.shard), chunk.address, chunk.address + chunk.length);
        this.use(chunk.shard).exports.unpinReply(chunk.blob);
      },
    };
    const [source, start, end] = framesOf(requests);
    for (let at = start; at < end;) at = this.runFrames(source, at, end, sink);
    return Buffer.concat(pieces);
  }
}

/** The engine command or subcommand of a request with a valid arity. */
export function commandOf(words: readonly Arg[]): Command | undefined {
  const named = commandByName(textOf(words[0] ?? ''));
  const command = named?.subcommands.size ? subcommandByName(named, textOf(words[1] ?? '')) : named;
  if (command === undefined || command.place === 'acceptor') return undefined;
  return words.length === command.arity || (command.arity < 0 && words.length >= -command.arity) ? command : undefined;
}

/** A memory with the frames of the requests, and their range. Each long argument is in two chunks. */
export function framesOf(requests: readonly (readonly Arg[])[]): [MemoryViews, number, number] {
  const chunks: Uint8Array[] = [Buffer.alloc(8)];
  let used = 8;
  const addChunk = (data: Uint8Array, next: number): number => {
    const address = used;
    chunks.push(wordsOf(next, data.length, data.length, 0), data, Buffer.alloc(-data.length & 7));
    used += CHUNK_HEADER + ((data.length + 7) & ~7);
    return address;
  };
  const encode = (data: Uint8Array): Uint8Array[] =>
    data.length > EXTERNAL_MIN
      ? [wordsOf(data.length | ARG_EXTERNAL, addChunk(data.subarray(0, 999), addChunk(data.subarray(999), 0)))]
      : [wordsOf(data.length), data, Buffer.alloc(-data.length & 3)];
  const frames = requests.flatMap(([name = '', ...args]) => {
    const before = used;
    const body = Buffer.concat(args.map(bytesOf).flatMap(encode));
    const size = FRAME_HEADER + ((body.length + 7) & ~7);
    const { id } = commandByName(textOf(name)) as Command;
    const header = wordsOf(size, id, args.length, used === before ? 0 : FRAME_EXTERNALS, 0, 0);
    return [header, body, Buffer.alloc(-body.length & 7)];
  });
  const bytes = new Uint8Array(Buffer.concat([...chunks, ...frames]));
  return [{ bytes, view: new DataView(bytes.buffer) }, used, bytes.length];
}
