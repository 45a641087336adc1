/** The command line of bench:protocols. */
import { commandLine, type OptionsOf } from '../support/options.js';

export const PROTOCOLS = ['memcached/TCP', 'memcached/UDP', 'http/keys', 'http/upstash', 'tls', 'pubsub'] as const;

export const COMMAND_LINE = commandLine(
  {
    name: 'bench:protocols',
    about:
      'Throughput and CPU time of the memcached protocol, HTTP, TLS and PUBLISH. Compares with one thread of memcached, Webdis, Node.js servers that return a constant, Redis and Valkey.',
    example: '--only UDP,pubsub --rounds 3 --relay',
  },
  {
    only: { kind: 'parts', help: 'protocols, or parts of their names', of: PROTOCOLS },
    rounds: { kind: 'whole', help: 'rounds over all servers', default: 5, smoke: 1 },
    seconds: { kind: 'number', value: '<seconds>', help: 'duration of one measurement', default: 3, smoke: 0.05 },
    warmup: { kind: 'number', value: '<seconds>', help: 'warm-up before each measurement', default: 2 },
    reuse: { kind: 'flag', help: 'keep the servers for all rounds, after one that only warms ringshard up' },
    keys: { kind: 'whole', help: 'number of 16-byte keys; HTTP has 1,000', default: 100_000, smoke: 100 },
    payload: { kind: 'whole', value: '<bytes>', help: 'in pubsub: message size', default: 64 },
    relay: { kind: 'flag', help: 'in pubsub: also measure a minimal Node server that parses nothing' },
  },
);

export type Options = OptionsOf<typeof COMMAND_LINE>;
