/**
 * The layers of the source tree, lowest first (docs/architecture.md). Within each folder, an entry may import only
 * entries before it. Type imports count too.
 */
export const LAYERS = {
  src: `
    version.ts engine base lua raft paxos chat files message partition cluster commands ring wasm atomic script logger leaderless
    consensus config load acceptor snapshot shard http server embed cli index.ts main.ts`,
  'src/acceptor': `
    environment.ts lifecycle.ts persistence.ts scheduling acl tls shards connection turn internal transaction pubsub
    clients functions handler.ts in-process key-events tracking stats replicated groups cluster scripts leaderless
    blocking atomic logged-units commands memcached sockets`,
  'src/lua': 'number runtime syntax codegen compile.ts base lib index.ts',
};
