/** A replay without sockets or a clock, and a small Redis server whose connections take turns as the test decides. */
import { Replay } from '../../../../../src/cli/load/replay/replay.js';
import { formatOf } from '../../../../../src/cli/load/trace/format.js';
import type { Link } from '../../../../../src/cli/load/worker/link.js';
import { Harness } from '../engine/harness.js';
import { bulk, parseCommands } from '../engine/requests.js';
import { parse, URL } from '../options/parse.js';

export class Rig {
  readonly harness: Harness;
  readonly replay: Replay;
  readonly store = new Map<string, Buffer>();
  /** The commands that the server has run, with the length of a value in its place. */
  readonly log: string[] = [];
  /** The bytes that each connection has written and the server has not read. */
  readonly written: Buffer[];
  refusesProbes = false;
  /** The parsed commands that each connection waits for. */
  readonly #waiting: Buffer[][][];

  constructor(text: string, args: readonly string[] = [], url = URL) {
    const request = parse([url, '--trace', 'file', ...args]);
    if (request.kind !== 'run' || request.trace === undefined) throw new Error(JSON.stringify(request));
    const plan = request.trace.planFor(formatOf(text));
    const harness = new Harness(plan);
    this.harness = harness;
    this.written = Array.from({ length: plan.connections }, () => Buffer.alloc(0));
    this.#waiting = this.written.map(() => []);
    const links = this.written.map((_, number) => {
      const flush = (): void => {
        this.written[number] = Buffer.concat([this.written[number] as Buffer, harness.build(number)]);
      };
      return { number, flush } as Link;
    });
    this.replay = new Replay(harness.engine, { links, nodeCount: 1 }, plan, plan.trace as never, () => {});
    this.replay.receive({ text });
    this.replay.receive({});
    const requests = plan.requests ?? Number.POSITIVE_INFINITY;
    this.replay.begin({ from: plan.warmup * 1e6, to: Number.POSITIVE_INFINITY, requests, isWarmup: false });
    this.replay.advance(0);
  }

  get isDone(): boolean {
    return this.replay.isOver && this.replay.outstanding === 0;
  }

  /** Runs a connection's oldest command, if it has one. */
  answer(link: number, now = 0): void {
    const waiting = this.#waiting[link] as Buffer[][];
    waiting.push(...parseCommands(this.written[link] as Buffer));
    this.written[link] = Buffer.alloc(0);
    const command = waiting.shift();
    if (command !== undefined) this.harness.receive(this.#run(command), now, link);
    this.replay.advance(now);
  }

  /** Replaces a connection. Its unanswered commands have had no effect. */
  reconnect(link: number): void {
    this.#waiting[link] = [];
    this.written[link] = Buffer.alloc(0);
    this.harness.exports.closed(link, 0);
    this.harness.exports.opened(link, 0, 0, 0);
    this.replay.advance(0);
  }

  /** `before` is called ahead of each step, with the number of commands that have run. */
  finish(before: (commands: number) => void = () => {}): this {
    for (let step = 0; !this.isDone; step++) {
      if (step > 1000) throw new Error('the replay is stuck');
      before(this.log.length);
      this.answer(step % this.written.length);
    }
    return this;
  }

  #run(command: Buffer[]): Buffer | string {
    const words = command.map(String);
    const [name = '', key = ''] = words;
    if (name === 'SET') words[2] = String(command[2]?.length);
    this.log.push(words.join(' '));
    if (name === 'HGET') return bulk(undefined);
    if (name === 'MEMORY' && this.refusesProbes) return '-NOPERM not you\r\n';
    if (name === 'TTL') return ':1\r\n';
    if (name === 'GET') return bulk(this.store.get(key));
    if (name === 'SET') this.store.set(key, command[2] as Buffer);
    if (name === 'DEL') for (const one of words.slice(1)) this.store.delete(one);
    return '+OK\r\n';
  }
}

/** MONITOR's lines for commands such as `GET a`. One may start with a database, as in `3:GET a`. */
export function monitorOf(...commands: readonly string[]): string {
  return commands
    .map((command, i) => {
      const [, database = 0, words = ''] = /^(?:(\d):)?(.*)$/.exec(command) ?? [];
      return `${i}.5 [${database} c] "${words.replaceAll(' ', '" "')}"\n`;
    })
    .join('');
}
