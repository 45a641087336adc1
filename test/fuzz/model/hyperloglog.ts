/** PFADD, PFMERGE, PFCOUNT of several keys, and PFDEBUG TODENSE. */
import { textOf } from './parse.js';
import { error, integer, OK } from './reply.js';
import { key, type Rules } from './rule.js';
import { hasSketchHeader, Sketch } from './sketch.js';
import type { Model } from './state.js';

/** The key's sketch, which is empty if it is missing, or the error reply. */
function open(model: Model, name: string): Sketch | Buffer {
  const value = model.getString(name)?.value;
  if (value && !hasSketchHeader(value)) return error('WRONGTYPE Key is not a valid HyperLogLog string value.');
  const sketch = new Sketch(value);
  return sketch.isCorrupt ? error('INVALIDOBJ Corrupted HLL object detected') : sketch;
}

/** The first key's sketch, raised to the union of all. */
function unite(model: Model, args: readonly Buffer[]): Sketch | Buffer {
  const sketches: Sketch[] = [];
  for (const name of args) {
    const sketch = open(model, textOf(name));
    if (Buffer.isBuffer(sketch)) return sketch;
    sketches.push(sketch);
  }
  const union = sketches[0] as Sketch;
  if (sketches.some(({ runs }) => runs === undefined)) union.runs = undefined;
  for (let i = 0; i < union.registers.length; i++) {
    let highest = 0;
    for (const { registers } of sketches) highest = Math.max(highest, registers[i] as number);
    union.raise(i, highest);
  }
  return union;
}

function storeStale(model: Model, name: string, sketch: Sketch): void {
  sketch.header[15] = (sketch.header[15] as number) | 0x80;
  model.edit(name, sketch.encode(), true);
}

export const HYPERLOGLOG: Rules = {
  pfadd: (model, args) => {
    const sketch = open(model, key(args));
    if (Buffer.isBuffer(sketch)) return sketch;
    const added = args.slice(1).filter((element) => sketch.add(element));
    if (added.length === 0 && model.get(key(args)) !== undefined) return integer(0);
    storeStale(model, key(args), sketch);
    return integer(1);
  },
  pfcount: (model, args) => {
    const union = unite(model, args);
    return Buffer.isBuffer(union) ? union : integer(union.count());
  },
  pfmerge: (model, args) => {
    const union = unite(model, args);
    if (Buffer.isBuffer(union)) return union;
    storeStale(model, key(args), union);
    return OK;
  },
  pfdebug: (model, args) => {
    if (model.get(key(args, 1)) === undefined) return error('ERR The specified key does not exist');
    const sketch = open(model, key(args, 1));
    if (Buffer.isBuffer(sketch)) return sketch;
    if (sketch.runs === undefined) return integer(0);
    sketch.runs = undefined;
    model.edit(key(args, 1), sketch.encode(), true);
    return integer(1);
  },
};
