/** INFO server: versions, process, addresses and uptime. Omits fields that do not apply to a Node program. */

import { machine, release, type } from 'node:os';
import { resolve } from 'node:path';
import type { Environment } from '../../../acceptor/environment.js';
import type { Lifecycle } from '../../../acceptor/lifecycle.js';
import type { SchedulingParts } from '../../../acceptor/scheduling/parts.js';
import { supportedLevel } from '../../../config/commands/levels.js';
import { COMMIT, REDIS_VERSION, VERSION } from '../../../version.js';
import type { AnnouncedRole } from '../../topology/announced-role.js';
import type { Asker } from '../../topology/cluster.js';
import type { ClusterParts } from '../../topology/parts.js';
import type { Fields, Section } from './section.js';

const DAY_SECONDS = 86400;
/** Redis's LRU clock counts seconds in 24 bits. */
const LRU_CLOCK_MASK = 2 ** 24 - 1;
const OS = `${type()} ${release()} ${machine()}`;
const EXECUTABLE = resolve(process.argv[1] ?? process.execPath);
const SHA1 = COMMIT.replace('-dirty', '');

function fields(
  {
    config,
    cluster,
    gate,
    runId,
    since,
    now,
    toWallClock,
    elapsed,
    addresses,
    tlsAddresses,
    socketPath,
    ioThreads,
  }: Environment & Lifecycle & ClusterParts & SchedulingParts,
  _asker?: Asker,
  role?: AnnouncedRole,
): Fields {
  const time = now();
  const uptime = Math.max(0, Math.floor((elapsed() - since) / 1000));
  const { hz, port, availabilityZone } = config.current;
  const found: Record<string, string | number> = {
    redis_version: REDIS_VERSION,
    redis_git_sha1: SHA1,
    redis_git_dirty: Number(COMMIT.endsWith('-dirty')),
    redis_build_id: VERSION,
    ringshard_version: VERSION,
    feature_level: gate.level,
    max_feature_level: supportedLevel(config.current),
    node_version: process.versions.node,
    redis_mode: role === 'sentinel' ? role : cluster.isShown ? 'cluster' : 'standalone',
    os: OS,
    arch_bits: 64,
    multiplexing_api: 'libuv',
    process_id: process.pid,
    process_supervised: 'no',
    run_id: runId,
    tcp_port: (addresses()[0] ?? tlsAddresses()[0])?.port ?? port,
    server_time_usec: toWallClock(time) * 1000,
    uptime_in_seconds: uptime,
    uptime_in_days: Math.floor(uptime / DAY_SECONDS),
    hz,
    configured_hz: hz,
    lru_clock: Math.floor(time / 1000) & LRU_CLOCK_MASK,
    executable: EXECUTABLE,
    config_file: config.file === undefined ? '' : resolve(config.file),
  };
  if (availabilityZone !== '') found.availability_zone = availabilityZone;
  const threads = ioThreads();
  found.io_threads_active = threads.length === 0 ? 0 : 1;
  for (const [i, clients] of threads.entries()) found[`io_thread_${i + 1}`] = `clients=${clients}`;
  let count = 0;
  for (const { host, port } of addresses()) found[`listener${count++}`] = `name=tcp,bind=${host},port=${port}`;
  for (const { host, port } of tlsAddresses()) found[`listener${count++}`] = `name=tls,bind=${host},port=${port}`;
  if (socketPath() !== undefined) found[`listener${count}`] = `name=unix,bind=${socketPath()}`;
  return found;
}

export const SERVER: Section<Environment & Lifecycle & ClusterParts & SchedulingParts> = {
  names: ['server'],
  title: 'Server',
  isDefault: true,
  fields,
};
