/**
 * Who may import whom (docs/architecture.md). Checked on the compiled program in dist/, whose folders are those of src/,
 * because the checker can't read what this version of TypeScript compiles; types leave no trace there, and are no
 * dependency at run time.
 */
const folder = (names) => `^dist/(${names})/`;

module.exports = {
  forbidden: [
    { name: 'no-cycles', severity: 'error', from: {}, to: { circular: true } },
    {
      name: 'pure-folders-know-only-each-other',
      comment: 'no clock, no chance, no Node: what is pure can be tested and simulated as it is',
      severity: 'error',
      from: { path: folder('base|cluster|commands|message') },
      to: { pathNot: folder('base|cluster|commands|message|engine') },
    },
    {
      name: 'raft-knows-nobody',
      comment: 'a function of its state and input, which runs in the simulation as it runs in the server',
      severity: 'error',
      from: { path: folder('raft') },
      to: { pathNot: folder('raft') },
    },
    {
      name: 'the-chat-room-knows-no-server',
      comment: 'it is made of commands, whoever runs them',
      severity: 'error',
      from: { path: folder('chat') },
      to: { pathNot: folder('chat') },
    },
    {
      name: 'layout-imports-nothing',
      severity: 'error',
      from: { path: folder('engine') },
      to: { pathNot: folder('engine') },
    },
    {
      name: 'threads-meet-only-in-rings-and-messages',
      severity: 'error',
      from: { path: folder('shard') },
      to: { path: folder('acceptor|cli|config|logger') },
    },
    {
      name: 'threads-meet-only-in-rings-and-messages-2',
      severity: 'error',
      from: { path: folder('acceptor') },
      to: { path: folder('shard|cli') },
    },
    {
      name: 'http-is-a-client-of-the-acceptor',
      severity: 'error',
      from: { path: folder('http') },
      to: { path: `${folder('shard|cli|embed|ring|wasm|load')}|^dist/(server|main|index)` },
    },
    {
      name: 'nobody-waits-for-http',
      comment: 'only the composition root knows it, and loads it when it is wanted',
      severity: 'error',
      from: { pathNot: `${folder('http')}|^dist/server` },
      to: { path: folder('http') },
    },
    {
      name: 'parts-of-the-main-thread-know-no-other',
      severity: 'error',
      from: { path: '^dist/server/wiring' },
      to: { path: folder('shard|consensus|http|cli|embed') },
    },
    {
      name: 'leaves-know-nobody',
      severity: 'error',
      from: { path: folder('config|logger|ring|wasm') },
      to: { path: `${folder('acceptor|shard|cli|embed|http')}|^dist/(server|main|index)` },
    },
    {
      name: 'files-know-nobody',
      severity: 'error',
      from: { path: folder('files') },
      to: { path: '^dist/', pathNot: folder('files|base') },
    },
    {
      name: 'the-load-generator-knows-no-server',
      comment: 'it works against any server, and would hide our bugs if it shared our code',
      severity: 'error',
      from: { path: folder('load') },
      to: { path: `${folder('acceptor|commands|engine|message|ring|shard|wasm')}|^dist/(server)` },
    },
    {
      name: 'no-server-knows-the-load-generator',
      severity: 'error',
      from: { pathNot: folder('load|cli') },
      to: { path: folder('load') },
    },
    {
      name: 'models-are-pure',
      severity: 'error',
      from: { path: folder('load/model') },
      to: { pathNot: folder('load/model') },
    },
    {
      name: 'only-who-talks-to-others-opens-sockets',
      severity: 'error',
      from: { pathNot: folder('acceptor|cli/cluster|cli/transfer|consensus/peers|files/lock|http|load/worker|load/run') },
      to: { path: '^(node:)?(net|dgram|http|https|tls)$' },
    },
    {
      name: 'consensus-meets-other-threads-only-in-rings-and-messages',
      severity: 'error',
      from: { path: folder('consensus') },
      to: { path: `${folder('acceptor|shard|http|cli|embed|load')}|^dist/(server|main|index)` },
    },
    {
      name: 'consensus-meets-other-threads-only-in-rings-and-messages-2',
      severity: 'error',
      from: { path: folder('acceptor|shard|http') },
      to: { path: folder('consensus') },
    },
    {
      name: 'the-log-is-the-only-one-to-open-its-files',
      comment: 'all else goes through its Disk, which a simulation can take the place of',
      severity: 'error',
      from: { path: folder('shard|ring|raft|consensus'), pathNot: folder('consensus/log') },
      to: { path: '^(node:)?fs(/promises)?$' },
    },
    {
      name: 'within-the-log-only-the-disk-knows-the-file-system',
      severity: 'error',
      from: { path: folder('consensus/log'), pathNot: '^dist/consensus/log/node-disk' },
      to: { path: '^(node:)?fs(/promises)?$' },
    },
    { name: 'no-tests-or-benchmarks', severity: 'error', from: {}, to: { path: '^(test|bench)/' } },
  ],
  options: { doNotFollow: { path: 'node_modules' }, exclude: { path: '^dist/(lib/|main\\.js$|.*\\.d\\.ts$)' } },
};
