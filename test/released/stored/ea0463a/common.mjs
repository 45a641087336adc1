// For check.mjs: the nodes of each data directory, and the values that the library stores.
import { createRequire } from 'node:module';
import { join } from 'node:path';

export { differences, Fatal, memcached, start, until, withClient } from '../0f55244/common.mjs';
export { cli, contentsOf, range, urlOf } from '../261ea48/common.mjs';

const LOG = '--log-segment-size 1mb --log-keep-size 0 --cluster-write-timeout 30000';
const single = (flags) => [{ dir: '.', port: 27270, memcached: 27271, flags }];

/**
 * The archive's directories, on ports that the earlier releases leave free. A backup's node is the empty server that gets it.
 * The cache was written with 8 MB. It is opened with room for all its keys in plain form, since no release promises which keys fit.
 */
export const LAYOUTS = {
  cache: single(`--appendonly yes --shards 2 --maxmemory 256mb --maxmemory-policy allkeys-lfu ${LOG}`),
  raised: single(`--appendonly yes --shards 2 ${LOG}`),
  backup: single('--shards 1'),
  zones: ['east', 'east', 'west', 'north'].map((zone, i) => ({
    dir: 'abcd'[i],
    zone,
    port: 27272 + i,
    memcached: 27276 + i,
    flags: `--node-id ${'abcd'[i]} --cluster-port ${27280 + i} --availability-zone ${zone} --shards 1 --cluster-tick 150 ${LOG} --cluster-secret not-a-secret-but-test-data`,
  })),
};

export const TYPED = { date: new Date(1e12), map: new Map([['a', new Set([2n])]]), bytes: Buffer.from([0, 255]), floats: Float32Array.of(1.5), pattern: /a/gi, nan: Number.NaN, none: undefined };
TYPED.self = TYPED;

export function typedCacheOf(project, c) {
  const { createCache, typedSerializer } = createRequire(join(project, 'package.json'))('ringshard/cache');
  return createCache({ call: (...words) => c.call(...words) }, { serializer: typedSerializer, timeout: '60s', invalidationTimeout: '60s', onError() {} });
}
