/** HyperLogLog commands. The string commands read their bytes, and damage them. */
import type { Arg } from '../../support/resp.js';
import { hasSketchHeader, Sketch } from '../model/sketch.js';
import type { Tools, Weighted } from './command.js';

/** Mostly the key of a HyperLogLog, else a missing one or any. */
function sketchKey({ values, model }: Tools): string {
  const keys = values.keys(30);
  const found = keys.find((key) => hasSketchHeader(model.peek(key)?.value ?? Buffer.alloc(0)));
  return found ?? keys.find((key) => model.peek(key) === undefined) ?? values.key();
}

function sketchKeys(tools: Tools, least: number): string[] {
  return Array.from({ length: tools.random.between(least, 4) }, () => sketchKey(tools));
}

function pfadd(tools: Tools): Arg[] | undefined {
  const { random, values, model } = tools;
  const key = sketchKey(tools);
  const value = model.peek(key)?.value;
  // PFADD notices only the damage that is in its way.
  if (value && hasSketchHeader(value) && new Sketch(value).isCorrupt) return undefined;
  const length = Math.min(values.elementCount() - 1, 2000);
  return ['PFADD', key, ...Array.from({ length }, () => (length < 4 ? values.value() : random.below(5000)))];
}

export const HYPERLOGLOG: Weighted = [
  [8, pfadd],
  // With one key, the bytes afterwards depend on whether there is a log.
  [2, (tools) => ['PFCOUNT', ...sketchKeys(tools, 2)]],
  [3, (tools) => ['PFMERGE', ...sketchKeys(tools, 1)]],
  [1, (tools) => ['PFDEBUG', 'TODENSE', sketchKey(tools)]],
  [2, (tools) => ['GET', sketchKey(tools)]],
];
