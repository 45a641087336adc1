/**
 * Import rules beyond the layers of scripts/imports/layers.mjs. They are checked on the compiled program, because
 * dependency-cruiser can't read TypeScript 7. Type imports are therefore not seen here.
 */
const folder = (names) => `^dist/(${names})/`;

const PURE = 'base|cluster/view|commands|message|partition/(plan|protocol)|paxos';
/** The code that only the main thread runs. */
const MAIN = [
  'acceptor|blocking|clients|handlers|pubsub|replication|request|stats|leaderless/requests',
  'transactions/(eval|functions|logged|multi|scheduler|scripts)',
].join('|');
const MAIN_THREAD = `${folder(MAIN)}|^dist/cluster/(?!view/)|^dist/partition/(?!plan/|protocol/)`;

module.exports = {
  forbidden: [
    { name: 'no-cycles', from: {}, to: { circular: true } },
    {
      name: 'pure-folders-import-only-each-other',
      comment: 'no clock, randomness or Node API, so they can be tested and simulated unchanged',
      from: { path: folder(PURE) },
      to: { pathNot: folder(`${PURE}|engine`) },
    },
    {
      name: 'raft-is-self-contained',
      comment: 'the same deterministic code runs in the simulation and in the server',
      from: { path: folder('raft') },
      to: { pathNot: folder('raft|base') },
    },
    {
      name: 'chat-is-self-contained',
      comment: 'it only issues commands, through any client',
      from: { path: folder('chat') },
      to: { pathNot: folder('chat') },
    },
    {
      name: 'layout-imports-nothing',
      from: { path: folder('engine') },
      to: { pathNot: folder('engine') },
    },
    {
      name: 'threads-meet-only-in-rings-and-messages',
      from: { path: folder('shard') },
      to: { path: `${MAIN_THREAD}|${folder('cli|config|logger')}` },
    },
    {
      name: 'threads-meet-only-in-rings-and-messages-2',
      from: { path: MAIN_THREAD },
      to: { path: folder('shard|cli') },
    },
    {
      name: 'shards-import-only-their-part-of-snapshots',
      from: { path: folder('shard') },
      to: { path: folder('snapshot'), pathNot: '^dist/snapshot/save/shard-walker' },
    },
    {
      name: 'the-shard-walker-follows-the-rules-of-shards',
      from: { path: '^dist/snapshot/save/shard-walker' },
      to: { pathNot: `${folder('engine|ring|wasm')}|^(node:)?perf_hooks$` },
    },
    {
      name: 'snapshot-threads-import-no-server-code',
      from: { path: folder('snapshot/(save|load|rdb)') },
      to: { path: `${MAIN_THREAD}|${folder('consensus|config|logger')}` },
    },
    {
      name: 'http-is-a-client-of-the-acceptor',
      from: { path: folder('http') },
      to: { path: `${folder('shard|cli|embed|ring|wasm|load')}|^dist/(server|main|index)` },
    },
    {
      name: 'http-is-loaded-lazily',
      comment: 'only the composition root imports it, if a port is configured',
      from: { pathNot: `${folder('http')}|^dist/server/server` },
      to: { path: folder('http') },
    },
    {
      name: 'wiring-starts-no-threads',
      from: { path: '^dist/server/wiring' },
      to: { path: folder('shard|consensus|http|cli|embed') },
    },
    {
      name: 'leaves-import-no-server-code',
      from: { path: folder('config|logger|ring|wasm') },
      to: { path: `${MAIN_THREAD}|${folder('shard|cli|embed|http')}|^dist/(server|main|index)` },
    },
    {
      name: 'files-import-only-base',
      from: { path: folder('files') },
      to: { path: '^dist/', pathNot: folder('files|base') },
    },
    {
      name: 'the-load-generator-knows-no-server',
      comment: 'it works against any server, and would hide our bugs if it shared our code',
      from: { path: folder('load') },
      to: { path: `${MAIN_THREAD}|${folder('commands|engine|message|ring|shard|wasm')}|^dist/(server)` },
    },
    {
      name: 'no-server-knows-the-load-generator',
      from: { pathNot: folder('load|cli') },
      to: { path: folder('load') },
    },
    {
      name: 'models-are-pure',
      from: { path: folder('load/model') },
      to: { pathNot: folder('load/model') },
    },
    {
      name: 'sockets-only-in-network-folders',
      from: {
        pathNot: folder(
          'socket|acceptor/(sockets|tls)|partition/links|cli/cluster|cli/transfer|consensus/peers|files/lock|http|load/worker|load/run',
        ),
      },
      to: { path: '^(node:)?(net|dgram|http|https|tls)$' },
    },
    {
      name: 'consensus-meets-other-threads-only-in-rings-and-messages',
      from: { path: folder('consensus') },
      to: { path: `${MAIN_THREAD}|${folder('shard|http|cli|embed|load')}|^dist/(server|main|index)` },
    },
    {
      name: 'consensus-meets-other-threads-only-in-rings-and-messages-2',
      from: { path: `${MAIN_THREAD}|${folder('shard|http')}` },
      to: { path: folder('consensus') },
    },
    {
      name: 'only-the-log-opens-files',
      comment: 'other code uses its Disk interface, which simulations replace',
      from: { path: folder('shard|ring|raft|consensus'), pathNot: folder('consensus/log') },
      to: { path: '^(node:)?fs(/promises)?$' },
    },
    {
      name: 'within-the-log-only-the-disk-knows-the-file-system',
      from: { path: folder('consensus/log'), pathNot: '^dist/consensus/log/node-disk' },
      to: { path: '^(node:)?fs(/promises)?$' },
    },
    // The compiled copy has no such folders beside it, so these imports stay unresolved.
    { name: 'no-tests-or-benchmarks', from: {}, to: { path: '^(\\.\\./)*(test|bench)/' } },
  ].map((rule) => ({ ...rule, severity: 'error' })),
  options: { skipAnalysisNotInRules: true, doNotFollow: { path: 'node_modules' } },
};
