/** The commands on Bloom filters, with valid options, and BF.SCANDUMP and BF.LOADCHUNK for bitmaps only. */
import { BLOOM_TYPE, BloomFilter } from './bloom-filter.js';
import { textOf } from './parse.js';
import { array, bulk, error, integer, map, OK, simple } from './reply.js';
import { key, type Rules } from './rule.js';
import type { Model } from './state.js';

const NOT_FOUND = error('ERR not found');
const CHUNK_BYTES = 128 * 1024;

const filterOf = (model: Model, args: readonly Buffer[]) => model.treeOf<BloomFilter>(key(args), BLOOM_TYPE);

function truth({ protocol }: Model, isTrue: boolean): Buffer {
  return protocol === 3 ? Buffer.from(isTrue ? '#t\r\n' : '#f\r\n') : integer(Number(isTrue));
}

function newFilter(words: readonly string[]): BloomFilter {
  const option = (name: string, usual: number) =>
    words.includes(name) ? Number(words[words.indexOf(name) + 1]) : usual;
  const expansion = option('EXPANSION', 2);
  const scales = expansion !== 0 && !words.includes('NONSCALING');
  return BloomFilter.create(option('ERROR', 0.01), option('CAPACITY', 100), expansion, scales);
}

function add(model: Model, args: readonly Buffer[], first: number, options: readonly string[] = []): Buffer[] {
  const old = filterOf(model, args);
  const filter = old?.copy() ?? newFilter(options);
  const replies: Buffer[] = [];
  for (const item of args.slice(first)) {
    const outcome = filter.add(item);
    replies.push(outcome === 'full' ? error('ERR non scaling filter is full') : truth(model, outcome));
    if (outcome === 'full') break;
  }
  model.putTree(key(args), filter);
  return replies;
}

function exist(model: Model, args: readonly Buffer[]): Buffer[] {
  const filter = filterOf(model, args);
  return args.slice(1).map((item) => truth(model, filter?.has(item) ?? false));
}

export const BLOOM: Rules = {
  'bf.reserve': (model, args) => {
    if (filterOf(model, args) !== undefined) return error('ERR item exists');
    const [rate = '', capacity = '', ...rest] = args.slice(1).map(textOf);
    model.putTree(key(args), newFilter(['ERROR', rate, 'CAPACITY', capacity, ...rest]));
    return OK;
  },
  'bf.add': (model, args) => add(model, args, 1)[0] as Buffer,
  'bf.madd': (model, args) => array(add(model, args, 1)),
  'bf.insert': (model, args) => {
    const end = args.findIndex((word, i) => i > 0 && textOf(word) === 'ITEMS');
    const options = args.slice(1, end).map(textOf);
    if (options.includes('NOCREATE') && filterOf(model, args) === undefined) return NOT_FOUND;
    return array(add(model, args, end + 1, options));
  },
  'bf.exists': (model, args) => exist(model, args)[0] as Buffer,
  'bf.mexists': (model, args) => array(exist(model, args)),
  'bf.card': (model, args) => integer(filterOf(model, args)?.sum(({ items }) => items) ?? 0),
  'bf.info': (model, args) => {
    const filter = filterOf(model, args);
    if (filter === undefined) return NOT_FOUND;
    const fields = {
      Capacity: integer(filter.sum(({ capacity }) => capacity)),
      Size: integer(32 + filter.sum(({ bitmap }) => 64 + bitmap.length)),
      'Number of filters': integer(filter.layers.length),
      'Number of items inserted': integer(filter.sum(({ items }) => items)),
      'Expansion rate': filter.scales ? integer(filter.expansion) : model.nil,
    };
    return map(
      Object.entries(fields).flatMap(([name, value]) => [simple(name), value]),
      model.protocol,
    );
  },
  'bf.scandump': (model, args) => {
    const filter = filterOf(model, args);
    if (filter === undefined) return NOT_FOUND;
    const cursor = Number(key(args, 1));
    const chunk = filter.restAt(cursor - 1)?.subarray(0, CHUNK_BYTES);
    return array(chunk === undefined ? [integer(0), bulk('')] : [integer(cursor + chunk.length), bulk(chunk)]);
  },
  'bf.loadchunk': (model, args) => {
    const filter = filterOf(model, args)?.copy();
    if (filter === undefined) return NOT_FOUND;
    const chunk = args[2] as Buffer;
    const rest = filter.restAt(Number(key(args, 1)) - 1 - chunk.length);
    if (rest === undefined) return error('ERR invalid offset - no link found');
    if (rest.length < chunk.length) return error('ERR invalid chunk - Too big for current filter');
    chunk.copy(rest);
    model.putTree(key(args), filter);
    return OK;
  },
};
