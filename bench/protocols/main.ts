/** `npm run bench -- protocols`: memcached, HTTP, TLS and PUBLISH, each against its usual server. See `--help`. */
import { makeCertificates } from '../support/certificates.js';
import { type Column, REDIS_COLUMNS } from '../support/comparison.js';
import { FLOOR, OURS } from '../support/contestants.js';
import { countText } from '../support/format.js';
import { lengthText } from '../support/load.js';
import { Metrics } from '../support/metrics.js';
import { matchesFilter } from '../support/options.js';
import { findPeers, type Peers, REDIS_AND_VALKEY } from '../support/peers.js';
import { publish } from '../support/report.js';
import { addMeasurement, rotated } from '../support/rounds.js';
import { printProgress, runBenchmark } from '../support/run.js';
import {
  memcachedCommand,
  type RunningServer,
  redisCommand,
  ringshardCommand,
  withServers,
} from '../support/servers.js';
import { httpKeys, upstash } from './http.js';
import { COMMAND_LINE, type Options, PROTOCOLS } from './options.js';
import { CONNECTIONS, FLOOR_COMMAND, load, type Protocol, VALUE_BYTES } from './protocol.js';
import { pubsub } from './pubsub.js';
import { WEBDIS, withWebdis } from './webdis.js';

const MEBIBYTES = 1024;
const COLUMNS: readonly Column[] = [
  ...REDIS_COLUMNS,
  { name: 'memcached', title: 'memcached', role: 'peer' },
  { name: WEBDIS, title: 'Webdis', role: 'peer' },
  { name: 'bare', title: 'bare node:http', role: 'peer' },
  { name: OURS, title: 'ringshard', role: 'ours' },
  { name: FLOOR, title: 'floor', role: 'ours' },
  { name: 'relay', title: 'relay', role: 'ours' },
];

function getsAndSets(
  options: Options,
  scheme: string,
  depths: readonly number[],
  ...args: string[]
): Protocol['cases'] {
  return depths.flatMap((depth) =>
    (options.smoke ? ['get'] : ['get', 'set']).map((workload) => ({
      name: `${workload}, pipeline ${depth}`,
      run: (server) =>
        load(
          server,
          scheme,
          ['--workload', workload, '-P', `${depth}`, ...(server.name === FLOOR ? [] : ['--preload']), ...args],
          options,
        ),
    })),
  );
}

function memcached({ versions }: Peers, cases: Protocol['cases']): Protocol {
  const ports = ['--port', '{port2}', '--memcached-port', '{port}', '--http-port', '0'];
  const ours = ringshardCommand(OURS, [...ports, '--maxmemory', `${MEBIBYTES}mb`, '--shards', '1']);
  const usual = memcachedCommand(MEBIBYTES);
  const theirs = { ...usual, args: [...usual.args, '-U', '{port}', '-t', '1'] };
  return { commands: [...(versions.memcached === undefined ? [] : [theirs]), ours, FLOOR_COMMAND], cases };
}

async function tls(options: Options, { redisPeers }: Peers): Promise<Protocol> {
  const { options: flags, tlsAuthority } = await makeCertificates();
  const ours = ringshardCommand(OURS, ['--shards', '1', '--http-port', '0', ...flags]);
  return {
    commands: [...redisPeers.map((peer) => redisCommand(peer, flags)), ours],
    cases: getsAndSets(
      options,
      'rediss',
      options.smoke ? [16] : [1, 16],
      '--cacert',
      tlsAuthority,
      '--sni',
      'localhost',
    ),
  };
}

const MAKERS: Record<(typeof PROTOCOLS)[number], (options: Options, peers: Peers) => Protocol | Promise<Protocol>> = {
  'memcached/TCP': (options, peers) => memcached(peers, getsAndSets(options, 'memcached', [1, 16])),
  'memcached/UDP': (options, peers) => memcached(peers, getsAndSets(options, 'memcached+udp', [1])),
  'http/keys': httpKeys,
  'http/upstash': upstash,
  tls,
  pubsub,
};

async function withServersOf(
  { commands, startPeer }: Protocol,
  use: (servers: readonly RunningServer[]) => Promise<void>,
): Promise<void> {
  const peer = await startPeer?.();
  await withServers(commands, (servers) => use(servers.concat(peer ?? []))).finally(() => peer?.stop());
}

async function measureRound(
  metrics: Metrics,
  section: string,
  { cases }: Protocol,
  servers: readonly RunningServer[],
  round: number,
): Promise<void> {
  for (const { name, run } of cases) {
    for (const server of rotated(servers, round))
      addMeasurement(metrics, name, server.name, round, await run(server), section);
  }
}

await runBenchmark(COMMAND_LINE, async (options) => {
  const peers = withWebdis(findPeers([...REDIS_AND_VALKEY, 'memcached']));
  const metrics = new Metrics();
  for (const protocol of PROTOCOLS.filter((name) => matchesFilter(options.only, name))) {
    printProgress(`${protocol}\n`);
    const made = await MAKERS[protocol](options, peers);
    const all = Array.from({ length: options.rounds }, (_, round) => round);
    // With fresh servers, one lucky or unlucky JIT compilation cannot bias every round.
    for (const rounds of options.reuse ? [all] : all.map((round) => [round])) {
      await metrics.attempt(protocol, () =>
        withServersOf(made, async (servers) => {
          if (options.reuse)
            for (const { run } of made.cases) await run(servers.find(({ name }) => name === OURS) as RunningServer);
          for (const round of rounds) await measureRound(metrics, protocol, made, servers, round);
        }),
      );
    }
  }
  const setup = `${countText(options.rounds, 'round')} of ${lengthText(options)}; ${CONNECTIONS} connections, values of ${VALUE_BYTES} B, messages of ${options.payload} B`;
  publish(COMMAND_LINE, { setup, peers, metrics, columns: COLUMNS }, options);
});
