/** The parts of the published figures. Each is one run of another benchmark, and is stored in `<name>.json` here. */

export interface Part {
  /** The benchmark's folder, and its arguments. */
  readonly command: string;
  /** Further arguments, except in a smoke run. */
  readonly size?: string;
}

/**
 * Without a log, no rewrites have to fit into the run. The rate is one that each server keeps up with on the single core
 * that the generator leaves it: beyond that, latency shows only how long the run was.
 */
const REAL = { command: 'cache --real', size: '--rate 10000 --slices 3 --seconds 4' };
const REAL_LOG = { command: 'cache --real --log', size: '--rate 10000 --slices 3 --seconds 8' };

const OF_ONE_NODE = {
  real: REAL,
  'real-text': { ...REAL, command: `${REAL.command} --values packages` },
  'real-log': REAL_LOG,
  curve: { command: 'cache --curve' },
  disk: { command: 'disk --only random,real,slow' },
  requests: { command: 'requests --rows plain,log', size: '--requests 64000' },
  threads: { command: 'threads', size: '--rounds 3 --requests 50000' },
  shards: { command: 'shards' },
  protocols: {
    command: 'protocols --only memcached,http/keys',
    size: '--reuse --rounds 3 --seconds 1 --warmup 0.5 --keys 1000',
  },
  'json-long': { command: 'types --only json-long --no-redis', size: '--rounds 3' },
  search: { command: 'search' },
  memory: { command: 'requests --rows memory' },
};

export const PARTS = {
  ...OF_ONE_NODE,
  sites: { command: 'requests --rows sites', size: '--rounds 7' },
  replicated: { command: 'cluster --replicated' },
  storage: { command: 'cluster --storage' },
  overlap: { command: 'cluster --storage --cases overlap' },
  split: { command: 'cluster --storage --cases split' },
  hits: { command: 'cache --hits', size: '--rounds 7' },
  next: { command: 'cache --next' },
} satisfies Record<string, Part>;

export type PartName = keyof typeof PARTS;

export const PART_NAMES = Object.keys(PARTS) as PartName[];
/** Stands for all parts that measure one server. */
export const ONE_NODE = 'one-node';

export const partsNamed = (names: readonly string[]): PartName[] =>
  PART_NAMES.filter((name) => names.includes(name) || (names.includes(ONE_NODE) && name in OF_ONE_NODE));
