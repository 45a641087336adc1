/** Which test files `npm test` runs. With the installation and the build, it must stay under five minutes on two cores. */
import { existsSync } from 'node:fs';

/** Throws if one is missing, so that a moved file does not silently change what `npm test` covers. */
function filesIn(folder: string, names: string): string[] {
  return names.split(' ').map((name) => {
    const file = `test/${folder}/${name}.test.ts`;
    if (!existsSync(new URL(`../${file}`, import.meta.url))) throw new Error(`test/tiers.ts names a missing ${file}`);
    return file;
  });
}

/** It runs the unit and golden tests except these, which take more than about two seconds of CPU time each. */
export const SLOW_UNITS: string[] = [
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
  ...filesIn('unit/engine/bloom', 'commands payloads'),
  ...filesIn('unit/engine/dict', 'memory model versions'),
  ...filesIn('unit/engine/hash', 'model'),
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
export const QUICK_SERVERS: string[] = [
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
  ...filesIn('integration', 'snapshots/reload snapshots/transfer durable/field-expiry'),
  // Raft, Paxos and the load generator
  ...filesIn('integration', 'cluster/formation leaderless load/hash'),
];

/** These take more than a minute, and begin first. */
export const LONGEST: string[] = [
  ...filesIn('ecosystem', 'next'),
  ...filesIn('fuzz', 'modes/modes restarts/restarts search/search'),
  ...filesIn('integration', 'adapters/invalidation full-server log-memory runtimes spare-memory'),
  ...filesIn('integration', 'groups/guests snapshots/ways units/admission'),
  ...filesIn('integration/cluster', 'compression torture upgrade'),
  ...filesIn('integration/embed', 'runners testing threads'),
];
