/**
 * Commands of Redis, Valkey and Redis modules that ringshard does not implement. They are distinguished from typos
 * because ACL rules, config files and applications legitimately use them.
 */

/**
 * Command names by feature. Each key completes the sentence "ringshard has no ...". A subcommand is listed if its
 * container does exist here.
 */
export const ABSENT_COMMANDS = {
  arrays:
    'arcount ardel ardelrange arget argetrange argrep arinfo arinsert arlastitems arlen armget armset arnext arop arring arscan ' +
    'arseek arset',
  'vector sets': 'vadd vcard vdim vemb vgetattr vinfo vismember vlinks vrandmember vrange vrem vsetattr vsim',
  'replicas of other servers': 'failover replicaof slaveof',
  'such ways to move slots':
    'cluster|cancelslotmigrations cluster|flushslot cluster|getslotmigrations cluster|migrateslots ' +
    'cluster|syncslots clusterscan migrate restore-asking trimslots',
  modules: 'module|load module|loadex module|unload',
  'such options of clients': 'client|capa client|import-source',
} as const;

/** Maps a module's command prefix (`ts` for `TS.ADD`) to its ACL category and feature name. */
const MODULES: ReadonlyMap<string, readonly [category: string, topic: string]> = new Map([
  ['ft', ['search', 'such search command']],
  ['ts', ['timeseries', 'time series']],
  ['cf', ['cuckoo', 'cuckoo filters']],
  ['topk', ['topk', 'Top-K lists']],
  ['cms', ['cms', 'count-min sketches']],
  ['tdigest', ['tdigest', 't-digests']],
]);

const TOPICS: ReadonlyMap<string, string> = new Map(
  Object.entries(ABSENT_COMMANDS).flatMap(([topic, names]) => names.split(' ').map((name) => [name, topic] as const)),
);

/** The feature that an unimplemented command belongs to; undefined if unknown. `name` may be `command|subcommand`. */
export function absentTopic(name: string): string | undefined {
  const wanted = name.toLowerCase();
  const [first = ''] = wanted.split('|');
  const [module = '', inModule] = first.split('.');
  const topic = inModule === undefined ? undefined : MODULES.get(module)?.[1];
  return topic ?? TOPICS.get(wanted) ?? TOPICS.get(first);
}

/** Whether an ACL category exists only in Redis or its modules. */
export function isAbsentCategory(name: string): boolean {
  return name === 'array' || [...MODULES.values()].some(([category]) => category === name);
}
