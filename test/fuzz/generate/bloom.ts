/** Commands on Bloom filters. */
import type { Arg } from '../../support/resp.js';
import { BloomFilter } from '../model/bloom-filter.js';
import type { Tools, Weighted } from './command.js';

/** Mostly the key of a filter, else a missing one or any. */
function filterKey({ random, values, model }: Tools): string {
  const keys = values.keys(30);
  const found = keys.find((key) => model.peek(key)?.tree instanceof BloomFilter);
  if (random.chance(0.1)) return values.key();
  return found ?? keys.find((key) => model.peek(key) === undefined) ?? values.key();
}

const item = ({ random, values }: Tools): Arg => (random.chance(0.1) ? values.value() : random.below(3000));

function items(tools: Tools): Arg[] {
  const length = Math.min(tools.values.elementCount(), 600);
  return Array.from({ length }, () => (length < 20 ? item(tools) : tools.random.below(3000)));
}

const errorRate = ({ random }: Tools): Arg => random.pick([0.5, 0.1, 0.01, 0.001, 1e-7, 1e-30]);
/** No filter gets near the limit on layers. */
const capacity = ({ random }: Tools): Arg => random.pick([20, 100, 1000, 5000, 60_000]);
const growth = ({ random }: Tools): Arg[] => random.pick([[], ['NONSCALING'], ['EXPANSION', random.below(5)]]);

function insert(tools: Tools): Arg[] {
  const options = [['ERROR', errorRate(tools)], ['CAPACITY', capacity(tools)], ['NOCREATE'], growth(tools)];
  return [
    'BF.INSERT',
    filterKey(tools),
    ...options.filter(() => tools.random.chance(0.5)).flat(),
    'ITEMS',
    ...items(tools),
  ];
}

function loadChunk(tools: Tools): Arg[] {
  const { random } = tools;
  const chunk = Buffer.alloc(random.pick([1, 20, 600, 3000, 40_000]));
  for (let left = random.pick([0, 5, chunk.length]); left > 0; left--)
    chunk[random.below(chunk.length)] = random.below(256);
  return ['BF.LOADCHUNK', filterKey(tools), 1 + chunk.length + random.below(random.pick([9, 2000])), chunk];
}

export const BLOOM: Weighted = [
  [2, (tools) => ['BF.RESERVE', tools.values.key(), errorRate(tools), capacity(tools), ...growth(tools)]],
  [5, (tools) => ['BF.ADD', filterKey(tools), item(tools)]],
  [4, (tools) => ['BF.MADD', filterKey(tools), ...items(tools)]],
  [2, insert],
  [2, (tools) => ['BF.EXISTS', filterKey(tools), item(tools)]],
  [2, (tools) => ['BF.MEXISTS', filterKey(tools), ...items(tools)]],
  [1, (tools) => [tools.random.pick(['BF.CARD', 'BF.INFO']), filterKey(tools)]],
  [1, (tools) => ['BF.SCANDUMP', filterKey(tools), 1 + tools.random.below(3000)]],
  [1, loadChunk],
];
