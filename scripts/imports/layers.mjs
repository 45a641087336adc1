/**
 * The layers of the source tree, lowest first (docs/internals/architecture.md). Within each folder, an entry may import
 * only entries before it. Type imports count too.
 */
export const LAYERS = {
  src: `
    version.ts engine base lua raft paxos chat files message commands search ring socket wasm logger config load acceptor pubsub clients stats
    replication partition cluster request blocking transactions leaderless consensus handlers snapshot shard http server embed
    adapters testing cli index.ts main.ts browser`,
  'src/acceptor':
    'environment.ts lifecycle.ts persistence.ts scheduling acl tls shards connection turn internal sockets',
  'src/transactions': 'session runner watches.ts scheduler scripts parts.ts functions logged eval multi',
  'src/lua': 'number runtime syntax codegen compile.ts base lib index.ts',
};
