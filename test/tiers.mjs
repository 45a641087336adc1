/**
 * Which test files run when (docs/contribute/development.md). The gate has those of `npm test` and GATE. The second tier
 * has AREAS, which cover every file. This is JavaScript, because CI reads it before anything is installed.
 */
import { existsSync, readdirSync } from 'node:fs';
import { posix, sep } from 'node:path';

export const ALL_FILES = readdirSync(new URL('.', import.meta.url), { recursive: true })
  .filter((name) => name.endsWith('.test.ts'))
  .map((name) => `test/${name.replaceAll(sep, '/')}`);

const allIn = (...folders) => ALL_FILES.filter((file) => folders.some((folder) => file.startsWith(`test/${folder}/`)));
const integration = (names) => allIn(...names.split(' ').map((name) => `integration/${name}`));

/** Throws if one is missing, so that a moved file does not silently change what a tier covers. */
function filesIn(folder, names) {
  return names.split(' ').map((name) => {
    const file = `test/${folder}/${name}.test.ts`;
    if (!existsSync(new URL(`../${file}`, import.meta.url))) throw new Error(`test/tiers.mjs names a missing ${file}`);
    return file;
  });
}

/** `npm test` runs the unit and golden tests except these, which take more than about two seconds of CPU time each. */
export const SLOW_UNITS = [
  ...filesIn('golden/lua', 'libraries'),
  ...filesIn('unit/coordinator/handlers', 'many-arguments'),
  ...filesIn('unit/coordinator/handlers/multi-shard', 'cross-shard-jobs'),
  ...filesIn('unit/coordinator/handlers/memcached', 'binary fuzz text'),
  ...filesIn('unit/acceptor/turn', 'many-keys'),
  ...filesIn('unit/coordinator/transactions/session', 'memory session'),
  ...filesIn('unit/config', 'byte-text rewritten'),
  ...filesIn('unit/consensus', 'driver'),
  ...filesIn(
    'unit/engine',
    'database-memory deleted-memory eviction-sizes many-keys many-keys-amid-others memory memory-limit scan shared-budget tags tag-tracking',
  ),
  ...filesIn('unit/engine', 'compression curve disk-cache eviction-recent long-compression search/ranges'),
  ...filesIn('unit/engine', 'emptied-shard idle-time'),
  ...filesIn('unit/engine/bloom', 'commands payloads'),
  ...filesIn('unit/engine/dict', 'memory model versions'),
  ...filesIn('unit/engine/hash', 'compression model'),
  ...filesIn('unit/engine/json', 'budget commands jobs memory model payloads'),
  ...filesIn('unit/engine/list', 'jobs model'),
  ...filesIn('unit/engine/search', 'meanwhile memory stem vectors'),
  ...filesIn('unit/engine/set', 'jobs model'),
  ...filesIn('unit/engine/snapshot', 'copy-on-write dicts pressure'),
  ...filesIn('unit/engine/stream', 'jobs model'),
  ...filesIn('unit/engine/tree', 'deep ends full-memory'),
  ...filesIn('unit/engine/zset', 'algebra cut index model'),
  ...filesIn('unit/http', 'json'),
  ...filesIn('unit/acceptor/replication', 'evictor'),
  ...filesIn('unit/coordinator/lua', 'language'),
  ...filesIn('unit/coordinator/lua/lib', 'answers'),
  ...filesIn('unit/coordinator/transactions/runner', 'burst effects replicated-calls'),
  ...filesIn('unit/lifecycle/snapshot/rdb', 'dicts trees'),
];

/** Of the tests with real servers it runs these: the cheapest for each feature. They need no program but Node.js. */
export const QUICK_SERVERS = [
  // The Redis protocol, the data types, scripts and the embedded client
  ...filesIn('integration', 'protocol arity large-sets script-run script-clients tour'),
  ...filesIn('integration/embed', 'types ordered waiting transactions lock'),
  // Tags and leases
  ...filesIn('integration/cache', 'cached'),
  // Messages, and the events of expiry and eviction
  ...filesIn('integration', 'pubsub key-events tracking monitor chat/room'),
  // The other protocols
  ...filesIn('integration/memcached', 'clients admin udp'),
  ...filesIn('integration/http', 'keys api dashboard channels/channels upstash'),
  // Configuration and security
  ...filesIn('integration', 'config acl/acl tls/other-protocols'),
  // Snapshots, import and export, and a restart from the log
  ...filesIn('integration', 'snapshots/heat snapshots/reload snapshots/transfer durable/field-expiry'),
  // Raft, Paxos and the load generator
  ...filesIn('integration', 'cluster/formation leaderless load/hash'),
];

/** What the gate runs after `npm test`. With QUICK_SERVERS, it has real processes for each feature and kind of fault. */
export const GATE = [
  ...allIn('simulation', 'released'),
  // The commands against their models and against Redis, their order, and pushes
  ...filesIn('fuzz', 'fuzz blocking/blocking scripts/scripts tags/tags order/order redis/redis modes/pushes/pushes'),
  // Plain HTTP requests against node:http
  ...filesIn('fuzz', 'http/http'),
  // What a full cache keeps
  ...filesIn('unit/engine', 'eviction-recent hash/compression long-compression'),
  ...filesIn('integration', 'disk-cache full-cache'),
  // The features of one server
  ...filesIn('integration', 'blocking json search/modes functions/stored units/long-scripts memory-limit miss-curve'),
  ...filesIn('integration', 'disk-cache-figures system-calls'),
  ...filesIn('integration', 'long-reads io-threads unix-socket tls/redis memcached/real chat/chat load/trace'),
  ...filesIn('integration/snapshots', 'backup complete compressed-hashes dump-and-log follow'),
  ...filesIn('integration', 'http/key-access http/edit search/large-documents'),
  ...filesIn('browser', 'history key-access'),
  // The package, the manual's examples, other runtimes, and other people's libraries
  ...filesIn('integration', 'readme workflow embed/package run-with-server runtimes'),
  ...filesIn('integration/adapters', 'object defaults local keyv overwrite semantic'),
  ...filesIn('ecosystem', 'next-handlers programs'),
  // The features of clusters
  ...filesIn('integration/cluster', 'atomic-reads eviction sentinel secret registers snapshots'),
  ...filesIn(
    'integration/groups',
    'any-keys growing isolation leaderless misses pipelines read-leases split tls zones',
  ),
  ...filesIn('integration/diskless', 'overlap'),
  // Faults of one server: a slow reader, a lost client, a crashed thread, a signal, damaged files, too few descriptors
  ...filesIn('integration', 'backpressure disconnect crash stop process snapshots/damaged-snapshots open-files'),
  // A stalled client, a blocked one that has gone, and a limit on committed memory
  ...filesIn('integration', 'stalled-clients blocked-pipelines committed-memory'),
  // kill -9, a full disk, and a wrong clock
  ...filesIn('integration/durable', 'kill full-disk failed-pipeline clock'),
  // Faults of clusters: kills, partitions and pauses; a disk that hangs or is lost; slow links; a suspend
  ...filesIn('integration/cluster', 'faults down empty-disk links suspend'),
  // A silent machine, and the loss of nodes without disks
  ...filesIn('integration', 'groups/silent diskless/one-copy'),
];

/** The tests that are about connections. The second tier runs them again on I/O threads. */
export const CONNECTIONS = [
  ...filesIn('integration', 'protocol backpressure disconnect clients pubsub tracking monitor blocking stop idle'),
  ...filesIn('integration', 'blocked-pipelines stalled-clients'),
  ...filesIn('integration', 'memcached/clients tls/redis tls/settings tls/rejected-clients groups/tls'),
];

/** For these, the second tier first runs `npm run sites`. */
export const SITES = allIn('ecosystem/sites');

/** The parts of the second tier. */
export const AREAS = {
  units: allIn('unit', 'golden'),
  simulation: allIn('simulation'),
  fuzz: allIn('fuzz'),
  server: ALL_FILES.filter((file) => posix.dirname(file) === 'test/integration'),
  scripts: integration('units functions'),
  search: integration('search'),
  protocols: [...integration('http chat memcached acl tls'), ...allIn('browser')],
  storage: integration('durable snapshots'),
  cluster: integration('cluster consensus groups diskless'),
  library: [...integration('embed adapters cache'), ...allIn('ecosystem')],
  bench: [...integration('load'), ...allIn('bench')],
  released: allIn('released'),
};

/** These are the longest of their projects, and begin first. */
export const LONGEST = [
  ...filesIn('integration', 'tour cluster/formation'),
  ...filesIn('simulation', 'scripts/scripts diskless/diskless'),
  ...filesIn('ecosystem', 'next'),
  ...SITES,
  ...filesIn(
    'fuzz',
    'modes/fast-paths/fast-paths modes/modes modes/pushes/pushes restarts/restarts search/search split/isolation split/split',
  ),
  ...filesIn('integration', 'adapters/invalidation full-server log-memory request-memory runtimes spare-memory'),
  ...filesIn(
    'integration',
    'diskless/copies diskless/deploys diskless/one-copy groups/guests groups/zones snapshots/ways units/admission',
  ),
  ...filesIn('integration/cluster', 'compression suspend torture upgrade'),
  ...filesIn('integration/embed', 'runners testing threads'),
];
