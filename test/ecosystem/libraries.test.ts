/** Runs every library against embedded servers and a cluster of three, and checks the manual's list of them. */

import { readFileSync } from 'node:fs';
import { Redis } from 'ioredis';
import { createServer } from 'ringshard';
import { beforeAll, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { Cluster } from '../support/cluster/cluster.js';
import type { ClusterNode } from '../support/cluster/node.js';
import { ask } from '../support/cluster/retry.js';
import { freePort } from '../support/free-port.js';
import { ifThorough } from '../support/seed.js';
import { CACHES } from './libraries/caches.js';
import { CLIENTS } from './libraries/clients.js';
import { LIMITS } from './libraries/limits.js';
import { MESSAGING } from './libraries/messaging.js';
import { QUEUES } from './libraries/queues.js';
import { UPSTASH } from './libraries/upstash.js';
import { type Library, type Target, UPSTASH_TOKEN } from './library.js';

const KINDS = {
  clients: CLIENTS,
  'job queues': QUEUES,
  'caches, sessions': CACHES,
  'rate limits, locks': LIMITS,
  messaging: MESSAGING,
  "Upstash's REST protocol": UPSTASH,
};
const host = '127.0.0.1';
let target: Target;

function runAll(casesOf: (library: Library) => Library['cases']) {
  beforeEach(async () => {
    const client = new Redis(target.first);
    await client.flushall().finally(() => client.disconnect());
  });
  for (const library of Object.values(KINDS).flat()) {
    for (const [title, run] of Object.entries(casesOf(library))) {
      it(`${library.packages.join(', ')}: ${title}`, () => run(target));
    }
  }
}

describe.each([...ifThorough(1), 4])('an embedded server with %i shards', (shards) => {
  beforeAll(async () => {
    const memcachedPort = await freePort();
    const server = await createServer({ shards, memcachedPort, upstashPort: 'any', upstashToken: UPSTASH_TOKEN });
    const url = server.upstashUrl as string;
    const address = { host, port: server.port };
    target = { first: address, second: address, memcached: `${host}:${memcachedPort}`, upstash: [url, url] };
    return () => server.close();
  });
  runAll(({ cases }) => cases);
});

describe('a cluster of three', () => {
  let cluster: Cluster;
  beforeAll(async () => {
    const upstash = { 'upstash-port': 'any', 'upstash-token': UPSTASH_TOKEN };
    cluster = await Cluster.start(3, { shards: 2, 'enable-debug-command': 'yes', ...upstash }, false);
    const leader = await cluster.leader();
    const follower = cluster.others(leader.id)[0] as ClusterNode;
    const { ports } = follower;
    const urlOf = ({ output }: ClusterNode) => /Upstash REST at ([^;,]+)/.exec(output)?.[1] as string;
    const [first, second] = [
      { host, port: leader.ports.client },
      { host, port: ports.client },
    ];
    target = { first, second, memcached: `${host}:${ports.memcached}`, upstash: [urlOf(leader), urlOf(follower)] };
    return () => cluster.end();
  });
  runAll(({ cases, clusterCases }) => ({ ...cases, ...clusterCases }));

  async function expectSameData() {
    const digests = await Promise.all(cluster.nodes.map((node) => ask(node, 'DEBUG', 'DIGEST')));
    expect([...new Set(digests)]).toEqual([expect.stringMatching(/[0-9a-f]{40}/)]);
  }
  // After the library has closed its clients. Retried, because a key may expire between two digests.
  beforeEach(() => onTestFinished(() => vi.waitFor(expectSameData, 60_000)));
});

it("the manual's table lists the versions that are tested", () => {
  const read = (path: string) => readFileSync(new URL(`../../${path}`, import.meta.url), 'utf8');
  const labelOf = (folder: string) => {
    const { name, version } = JSON.parse(read(`node_modules/${folder}/package.json`));
    return `${name} ${/^(0\.)?\d+/.exec(version)?.[0]}`;
  };
  const rows = Object.entries(KINDS).map(
    ([kind, libraries]) => `| ${kind} | ${libraries.flatMap(({ packages }) => packages.map(labelOf)).join(', ')} |`,
  );
  expect(/\| works with \|\n.*\n((?:\|.*\n)+)/.exec(read('docs/guide/start.md'))?.[1]?.trimEnd().split('\n')).toEqual(
    rows,
  );
});
