/**
 * The layers of the source tree, lowest first (docs/internals/architecture.md). Within each folder, an entry may import
 * only entries before it. Type imports count too.
 */
export const LAYERS = {
  src: `
    version.ts engine base rings definitions shards acceptor cluster handlers consensus lifecycle library cli index.ts
    main.ts`,
  'src/definitions': 'commands search config',
  'src/acceptor': `
    environment.ts lifecycle.ts persistence.ts scheduling acl tls shards connection turn internal sockets pubsub clients
    stats replication`,
  'src/cluster': 'partition topology',
  'src/handlers': 'lua chat request blocking transactions leaderless commands http',
  'src/handlers/transactions': 'session runner watches.ts scheduler scripts parts.ts functions logged eval multi',
  'src/handlers/lua': 'number runtime syntax codegen compile.ts base lib index.ts',
  'src/library': 'bundle embed adapters testing entries',
};
