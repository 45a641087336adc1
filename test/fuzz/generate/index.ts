/** Random requests. */

import type { Random } from '../../support/random.js';
import { type Arg, bytesOf } from '../../support/resp.js';
import type { Model } from '../model/index.js';
import { BITS } from './bits.js';
import { BLOOM } from './bloom.js';
import type { Weighted } from './command.js';
import { GEO } from './geo.js';
import { HASHES } from './hashes.js';
import { HYPERLOGLOG } from './hyperloglog.js';
import { JSON_COMMANDS } from './json.js';
import { KEYSPACE } from './keyspace.js';
import { LISTS } from './lists.js';
import { partialPop, SETS } from './sets.js';
import { SORT } from './sort.js';
import { SORTED_SET_ALGEBRA } from './sorted-set-algebra.js';
import { SORTED_SETS } from './sorted-sets.js';
import { STREAMS } from './streams.js';
import { STRINGS } from './strings.js';
import { TIMES } from './times.js';
import { type Sizes, Values } from './values.js';

const ALL: Weighted = [
  ...STRINGS,
  ...BITS,
  ...HYPERLOGLOG,
  ...HASHES,
  ...LISTS,
  ...SORT,
  ...SETS,
  ...SORTED_SETS,
  ...SORTED_SET_ALGEBRA,
  ...GEO,
  ...TIMES,
  ...STREAMS,
  ...BLOOM,
  ...JSON_COMMANDS,
  ...KEYSPACE,
];
const TOTAL = ALL.reduce((total, [weight]) => total + weight, 0);

export class Requests {
  readonly #random: Random;
  readonly #values: Values;

  constructor(random: Random, sizes: Sizes) {
    this.#random = random;
    this.#values = new Values(random, sizes);
  }

  /** Returns a request whose reply the model can predict in its current state. */
  next(model: Model): Buffer[] {
    for (;;) {
      const args = this.#draw(model);
      if (args !== undefined) return args.map((arg) => Buffer.from(bytesOf(arg)));
    }
  }

  /** Returns a request whose effect the model learns only from the reply. */
  last(model: Model): Buffer[] {
    return partialPop({ random: this.#random, values: this.#values, model }).map((arg) => Buffer.from(bytesOf(arg)));
  }

  #draw(model: Model): readonly Arg[] | undefined {
    let at = (this.#random.word() / 2 ** 32) * TOTAL;
    const drawn = ALL.find(([weight]) => {
      at -= weight;
      return at < 0;
    });
    return drawn?.[1]({ random: this.#random, values: this.#values, model });
  }
}

export type { Sizes } from './values.js';
