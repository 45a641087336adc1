/**
 * The layers of the source tree, lowest first (docs/internals/architecture.md). Within each folder, an entry may import
 * only entries before it. Type imports count too.
 */
export const LAYERS = {
  src: `
    version.ts engine base rings disk config shards acceptor coordinator http consensus lifecycle library cli index.ts
    main.ts`,
  'src/acceptor': `
    environment.ts lifecycle.ts persistence.ts scheduling acl tls shards connection turn internal sockets pubsub clients
    stats replication`,
  'src/coordinator': 'lua search partition topology request blocking transactions leaderless handlers',
  'src/coordinator/transactions':
    'session runner watches.ts scheduler scripts parts.ts functions logged split eval multi',
  'src/coordinator/lua': 'number runtime syntax codegen compile.ts base lib index.ts',
  'src/library': 'bundle embed adapters testing entries',
};
