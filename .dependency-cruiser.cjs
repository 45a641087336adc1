/**
 * Import rules beyond the layers of scripts/imports/layers.mjs. They are checked on the compiled program, because
 * dependency-cruiser can't read TypeScript 7. Type imports are therefore not seen here.
 */
const folder = (names) => `^dist/(${names})/`;

/** The files directly in base. Its folders use Node.js. */
const HELPERS = '^dist/base/[^/]+$';
const PURE = `${HELPERS}|${folder('coordinator/(topology/view|partition/(plan|protocol))|consensus/paxos|config/commands|rings/messages')}`;
/** The code that only the main thread runs, except HTTP. */
const MAIN_THREAD = [
  folder('acceptor|coordinator/(blocking|handlers|leaderless|request)'),
  folder('coordinator/transactions/(eval|functions|logged|multi|scheduler|scripts)'),
  '^dist/coordinator/(topology/(?!view/)|partition/(?!plan/|protocol/))',
].join('|');
/** The code that only a shard's thread runs. */
const SHARD_THREAD = '^dist/shards/[^/]+$';
const RINGS = '^dist/rings/[^/]+$';
const SETTINGS = `^dist/config/(?!commands/)|${folder('base/logger')}`;

module.exports = {
  forbidden: [
    { name: 'no-cycles', from: {}, to: { circular: true } },
    {
      name: 'pure-folders-import-only-each-other',
      comment: 'no clock, randomness or Node API, so they can be tested and simulated unchanged',
      from: { path: PURE },
      to: { pathNot: `${PURE}|${folder('engine')}` },
    },
    {
      name: 'raft-is-self-contained',
      comment: 'the same deterministic code runs in the simulation and in the server',
      from: { path: folder('consensus/raft') },
      to: { pathNot: `${folder('consensus/raft')}|${HELPERS}` },
    },
    {
      name: 'chat-is-self-contained',
      comment: 'it only issues commands, through any client',
      from: { path: folder('http/chat/room') },
      to: { pathNot: folder('http/chat/room') },
    },
    {
      name: 'lua-knows-no-server',
      from: { path: folder('coordinator/lua') },
      to: { path: '^dist/', pathNot: `${folder('coordinator/lua')}|${HELPERS}|^dist/base/system/bytes\\.js` },
    },
    {
      name: 'layout-imports-nothing',
      from: { path: folder('engine') },
      to: { pathNot: folder('engine') },
    },
    {
      name: 'shards-get-their-settings-in-messages',
      from: { path: folder('shards') },
      to: { path: SETTINGS },
    },
    {
      name: 'shards-meet-other-threads-only-in-rings-and-messages',
      from: { path: `${MAIN_THREAD}|${folder('consensus|shards/wasm')}` },
      to: { path: SHARD_THREAD },
    },
    {
      name: 'snapshot-threads-import-no-server-code',
      from: { path: folder('lifecycle/snapshot/(save|load|rdb)') },
      to: { path: `${MAIN_THREAD}|${SETTINGS}|^dist/consensus/(?!leaderless/values/|apply/shared-state)` },
    },
    {
      name: 'snapshots-do-not-know-who-starts-them',
      from: { path: folder('lifecycle/snapshot') },
      to: { path: '^dist/lifecycle/(?!snapshot/)' },
    },
    {
      name: 'http-is-a-client-of-the-acceptor',
      from: { path: folder('http') },
      to: { path: `${folder('shards')}|${RINGS}` },
    },
    {
      name: 'http-is-loaded-lazily',
      comment: 'only the composition root imports it, if a port is configured',
      from: { pathNot: `${folder('http')}|^dist/lifecycle/server` },
      to: { path: folder('http') },
    },
    {
      name: 'wiring-starts-no-threads',
      from: { path: folder('lifecycle/wiring') },
      to: { path: `${SHARD_THREAD}|${folder('consensus')}` },
    },
    {
      name: 'the-load-generator-knows-no-server',
      comment:
        'it works against any server, and would hide our bugs if it shared our code; a replay takes only the command table',
      from: { path: folder('cli/load') },
      to: { path: '^dist/', pathNot: `${folder('cli/(load|shared)|base|config/commands')}|${SETTINGS}` },
    },
    {
      name: 'models-are-pure',
      from: { path: folder('cli/load/model') },
      to: { pathNot: folder('cli/load/model') },
    },
    {
      name: 'sockets-only-in-network-folders',
      from: {
        pathNot: folder(
          'base/(socket|files/lock)|acceptor/(sockets|tls)|coordinator/partition/links|consensus/peers|http|cli/(cluster|shared|transfer|load/worker|load/run)',
        ),
      },
      to: { path: '^(node:)?(net|dgram|http|https|tls)$' },
    },
    {
      name: 'consensus-meets-other-threads-only-in-rings-and-messages',
      from: { path: folder('consensus') },
      to: { path: MAIN_THREAD },
    },
    {
      name: 'only-the-log-opens-files',
      comment: 'other code uses its Disk interface, which simulations replace',
      from: { path: `${SHARD_THREAD}|${folder('rings|consensus')}`, pathNot: '^dist/consensus/log/node-disk' },
      to: { path: '^(node:)?fs(/promises)?$' },
    },
    // The compiled copy has no such folders beside it, so these imports stay unresolved.
    { name: 'no-tests-or-benchmarks', from: {}, to: { path: '^(\\.\\./)*(test|bench)/' } },
  ].map((rule) => ({ ...rule, severity: 'error' })),
  options: { skipAnalysisNotInRules: true, doNotFollow: { path: 'node_modules' } },
};
