/**
 * Runs ringshard with memcached's command line, for memcached's own tests (test-memcached.mjs). Flags are translated,
 * or ignored if no test depends on them. Unknown flags are an error, as in memcached.
 *
 *   node scripts/memcached-stand-in.mjs -p 11211 -U 11211 -m 64 -I 1m ...
 *
 * In place of `debugtime`, tests advance the clock by writing seconds to the Unix socket `./clock-PORT`.
 */
import { rmSync } from 'node:fs';
import { createServer as createSocketServer } from 'node:net';
import { parseArgs } from 'node:util';
import { createServer } from '../dist/index.js';

const MIB = 1024 ** 2;
const ITEM_MIN = 1024;
const ITEM_MAX = 128 * MIB;
const UNITS = { k: 1024, m: MIB, g: 1024 * MIB };

const OPTIONS = {
  port: { type: 'string', short: 'p', default: '11211' },
  udp: { type: 'string', short: 'U', default: '0' },
  listen: { type: 'string', short: 'l', default: '127.0.0.1' },
  memory: { type: 'string', short: 'm', default: '64' },
  'no-eviction': { type: 'boolean', short: 'M', default: false },
  connections: { type: 'string', short: 'c', default: '1024' },
  'item-size': { type: 'string', short: 'I', default: '1m' },
  backlog: { type: 'string', short: 'b', default: '1024' },
  'no-flush': { type: 'boolean', short: 'F', default: false },
  extended: { type: 'string', short: 'o', multiple: true, default: [] },
  // Accepted and ignored: threads, requests per event, user and verbosity.
  threads: { type: 'string', short: 't', default: '4' },
  turns: { type: 'string', short: 'R' },
  user: { type: 'string', short: 'u' },
  verbose: { type: 'boolean', short: 'v', multiple: true },
  // Ignored too: the protocol is always detected from a connection's first byte.
  protocol: { type: 'string', short: 'B', default: 'auto' },
};

function refuse(reason) {
  console.error(reason);
  process.exit(64);
}

function bytesOf(text) {
  const [, digits, unit = ''] = /^(\d+)([kmg]?)$/i.exec(text) ?? refuse(`not a size: ${text}`);
  return Number(digits) * (UNITS[unit.toLowerCase()] ?? 1);
}

function atLeastOne(text, what) {
  const number = Number(text);
  return Number.isInteger(number) && number >= 1 ? number : refuse(`${what} must be at least 1`);
}

function optionsOf(values) {
  const itemSize = bytesOf(values['item-size']);
  if (itemSize < ITEM_MIN || itemSize > ITEM_MAX) refuse('item sizes are 1k to 128m');
  if (!['auto', 'ascii', 'binary'].includes(values.protocol)) refuse(`no such protocol: ${values.protocol}`);
  atLeastOne(values.threads, 'the number of threads');
  const idle = values.extended.flatMap((text) => text.split(',')).find((text) => text.startsWith('idle_timeout='));
  return {
    memcachedPort: Number(values.port),
    memcachedUdpPort: Number(values.udp),
    bind: [values.listen],
    // A shard needs at least 4 MiB.
    maxmemory: Math.max(Number(values.memory), 4) * MIB,
    maxmemoryPolicy: values['no-eviction'] ? 'noeviction' : 'allkeys-lru',
    maxclients: atLeastOne(values.connections, 'the number of connections'),
    memcachedItemSizeMax: itemSize,
    memcachedFlushAll: !values['no-flush'],
    tcpBacklog: Number(values.backlog),
    protectedMode: false,
    timeout: Number(idle?.split('=')[1] ?? 0),
  };
}

/** This process owns the port, so an existing socket file named after it is stale and can be removed. */
function serveClock(clock, path) {
  const remove = () => rmSync(path, { force: true });
  remove();
  process.on('exit', remove);
  for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => process.exit());
  createSocketServer((socket) => {
    socket.on('error', () => {});
    socket.on('data', (seconds) => {
      clock.advance(Number(seconds) * 1000);
      socket.end('OK\n');
    });
  }).listen(path);
}

function commandLine() {
  try {
    return parseArgs({ options: OPTIONS }).values;
  } catch (error) {
    return refuse(error.message);
  }
}

const values = commandLine();
try {
  const server = await createServer(optionsOf(values));
  serveClock(server.clock, `clock-${values.port}`);
} catch (error) {
  refuse(error.message);
}
