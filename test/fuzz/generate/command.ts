import type { Random } from '../../support/random.js';
import type { Arg } from '../../support/resp.js';
import type { Model } from '../model/index.js';
import type { Values } from './values.js';

export interface Tools {
  readonly random: Random;
  readonly values: Values;
  /** The state in which the command will run. */
  readonly model: Model;
}

/** Generates a request, or undefined if none suits the current state. */
type Generator = (tools: Tools) => readonly Arg[] | undefined;

/** Generators with their weights. */
export type Weighted = readonly (readonly [weight: number, generator: Generator])[];
