/**
 * Fuzzes the memcached framers, with engine assertions on. The same bytes, split in two ways, must get the same
 * replies, leak no memory and leave the server responsive.
 */

import { CONN_AUTHENTICATED, CONN_MEMCACHED, CONN_UNDECIDED } from '../../../src/engine/layout/connection.js';
import { checkQueues } from '../../support/queues.js';
import { Random } from '../../support/random.js';
import { Stack } from '../../support/stack.js';
import { feed } from '../../unit/engine/feed.js';
import { formsOf } from '../options.js';
import { KINDS } from './bytes.js';

const KNOWN = CONN_AUTHENTICATED | CONN_MEMCACHED | CONN_UNDECIDED;

export interface FramerOptions {
  readonly seed: number;
  readonly shards: number;
  readonly rounds: number;
  /** Called after each round. Returning false ends the run. */
  readonly goOn?: () => boolean;
}

function chunks(bytes: Buffer, random: Random): Buffer[] {
  const cut: Buffer[] = [];
  for (let at = 0; at < bytes.length;) {
    const next = at + 1 + random.below(random.pick([3, 60, 70_000]));
    cut.push(bytes.subarray(at, next));
    at = next;
  }
  return cut;
}

/**
 * Whether two runs must agree. CAS ids never repeat, and an overlong line (other than a `get`) is rejected only if its
 * end has not arrived with it.
 */
function isRepeatable(bytes: Buffer): boolean {
  if (
    bytes
      .toString('latin1')
      .split('\n')
      .some((line) => line.length > 2000 && !/^ {0,50}get /.test(line))
  )
    return false;
  return bytes[0] !== 0x80 && !/cas|gets|gats|stats|C\d/.test(bytes.toString('latin1'));
}

function withoutCas(output: string): string {
  return output.replace(/ c\d+/g, ' c').replace(/cas=\d+/g, 'cas');
}

class Player {
  readonly #stack: Stack;
  readonly #random: Random;
  readonly #usedBytes: number;

  constructor({ seed, shards }: FramerOptions) {
    this.#random = new Random(seed);
    this.#stack = new Stack({
      shards,
      maxmemoryPolicy: seed % 2 === 0 ? 'allkeys-lru' : 'volatile-lru',
      ...formsOf({ seed }),
    });
    this.#usedBytes = this.#stack.engine.exports.usedBytes();
  }

  async round(make: (random: Random) => Buffer): Promise<void> {
    const bytes = make(this.#random);
    const first = await this.#answers(bytes);
    const second = await this.#answers(bytes);
    if (isRepeatable(bytes) && first !== second) {
      throw new Error(`answered in two ways: ${JSON.stringify(bytes.toString('latin1', 0, 300))}`);
    }
  }

  async #answers(bytes: Buffer): Promise<string> {
    await this.#stack.ask('FLUSHALL');
    const { output } = await feed(this.#stack, chunks(bytes, this.#random), KNOWN);
    checkQueues(this.#stack);
    const used = this.#stack.engine.exports.usedBytes();
    if (used !== this.#usedBytes) throw new Error(`${used - this.#usedBytes} bytes are still in use`);
    if ((await this.#stack.ask('PING')) !== '+PONG\r\n') throw new Error('the server does not go on');
    return withoutCas(output);
  }
}

/** Runs `rounds` rounds, or until `goOn` returns false. Returns the number of rounds run. */
export async function playFramers(options: FramerOptions): Promise<number> {
  const { seed, shards, rounds, goOn } = options;
  const kinds = Object.entries(KINDS);
  const player = new Player(options);
  let played = 0;
  while (played < rounds) {
    const [kind, make] = kinds[played % kinds.length] as (typeof kinds)[number];
    try {
      await player.round(make);
    } catch (error) {
      const replay = `npm run fuzz -- --what memcached --seed ${seed} --shards ${shards} --rounds ${played + 1}`;
      throw new Error(`round ${played}, ${kind}: ${replay}`, { cause: error });
    }
    played++;
    if (goOn?.() === false) break;
  }
  return played;
}
