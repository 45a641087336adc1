/** Starts the servers of a setup, each with all the ways in that it has. */
import { readFileSync } from 'node:fs';
import { Diskless } from '../../test/support/diskless.js';
import { freePort } from '../../test/support/free-port.js';
import { serverAt } from '../cluster/run.js';
import { makeCertificates } from '../support/certificates.js';
import { OURS } from '../support/contestants.js';
import type { Peers } from '../support/peers.js';
import {
  flagsOf,
  memcachedCommand,
  type RunningServer,
  redisCommand,
  ringshardCommand,
  type ServerCommand,
  startServer,
  withLog,
} from '../support/servers.js';
import type { SETUPS } from './options.js';

export const TOKEN = 'bench';
export const MEMCACHED = 'memcached';
const MEBIBYTES = 1024;

export interface Target extends RunningServer {
  /** 0 for a way that it lacks. `memcached` serves TCP and UDP. */
  readonly ports: Readonly<Record<'tls' | 'memcached' | 'http' | 'upstash', number>>;
  /** The certificate that its TLS port is trusted by. */
  readonly authority: string;
}

type Setup = (typeof SETUPS)[number];

const NO_PORTS = { tls: 0, memcached: 0, http: 0, upstash: 0 };

async function startThree(options: Record<string, string | number>): Promise<RunningServer> {
  const cluster = await Diskless.make(3, 1, { 'cluster-cross-slot': 'split', maxmemory: `${MEBIBYTES}mb` });
  const [first] = cluster.nodes as [Diskless['nodes'][number]];
  try {
    Object.assign(first.ports, { http: options['http-port'], memcached: options['memcached-port'] });
    first.override(options);
    for (const node of cluster.nodes) Object.assign(node, { command: ['cache'] });
    await (await cluster.heal()).settle();
  } catch (error) {
    await cluster.end();
    throw error;
  }
  return serverAt(OURS, cluster, first);
}

/** The peers come first. `started` stops them all. */
export async function startTargets(setup: Setup, peers: Peers, started: AsyncDisposableStack): Promise<Target[]> {
  const { files, tlsAuthority } = await makeCertificates();
  const authority = readFileSync(tlsAuthority, 'utf8');
  const targets: Target[] = [];
  const add = (server: RunningServer, ports: Partial<Target['ports']>): void => {
    started.defer(() => server.stop());
    targets.push({ ...server, authority, ports: { ...NO_PORTS, ...ports } });
  };
  const start = (command: ServerCommand) => startServer(setup === 'log' ? withLog(command) : command);
  for (const peer of peers.redisPeers) {
    const tls = await freePort();
    add(await start(redisCommand(peer, flagsOf({ ...files, 'tls-port': tls }))), { tls });
  }
  // memcached has no log.
  if (MEMCACHED in peers.versions && setup !== 'log') {
    const usual = memcachedCommand(MEBIBYTES);
    const server = await startServer({ ...usual, args: [...usual.args, '-U', '{port}', '-t', '1'] });
    add(server, { memcached: server.port });
  }
  const ports = {
    tls: await freePort(),
    memcached: await freePort(),
    http: await freePort(),
    upstash: await freePort(),
  };
  const options = {
    ...files,
    'tls-port': ports.tls,
    'memcached-port': ports.memcached,
    'memcached-udp-port': ports.memcached,
    'http-port': ports.http,
    'http-api': 'read-write',
    'upstash-port': ports.upstash,
    'upstash-token': TOKEN,
  };
  const alone = ringshardCommand(OURS, flagsOf({ ...options, dir: '{dir}', maxmemory: `${MEBIBYTES}mb` }));
  add(await (setup === 'three' ? startThree(options) : start(alone)), ports);
  return targets;
}
