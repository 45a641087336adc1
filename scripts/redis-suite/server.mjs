/** The server that one unit of Redis's suite runs against. */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { setTimeout as after } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { isNewer } from './suite.mjs';

const MAIN = fileURLToPath(new URL('../../dist/main.js', import.meta.url));

function freePort() {
  return new Promise((resolve) => {
    const server = createServer().listen(0, '127.0.0.1', () => {
      const { port } = server.address();
      server.close(() => resolve(port));
    });
  });
}

/** Server options for the suite's certificates. */
function tlsOptions(suite, port) {
  const file = (name) => join(suite, 'tests/tls', name);
  const own = ['--tls-cert-file', file('server.crt'), '--tls-key-file', file('server.key')];
  return ['--port', '0', '--tls-port', String(port), ...own, '--tls-ca-cert-file', file('ca.crt')];
}

/** redis-cli options for the suite's certificates. */
function tlsClient(suite) {
  const file = (name) => join(suite, 'tests/tls', name);
  return ['--tls', '--cert', file('client.crt'), '--key', file('client.key'), '--cacert', file('ca.crt')];
}

/** Resolves to the server's port and a function that ends it. */
export async function startServer(suite, isTls, { shards, dispatch, verbose }) {
  const port = await freePort();
  const listening = isTls ? tlsOptions(suite, port) : ['--port', String(port)];
  const args = [MAIN, ...listening, '--shards', shards, '--dispatch', dispatch];
  args.push('--http-port', '0', '--memcached-port', '0');
  // Redis 7.0 has no listpack encoding for sets.
  if (!isNewer(suite)) args.push('--set-max-listpack-entries', '0');
  // Tests save snapshots, which neither the next unit nor a server in the project's folder may load.
  args.push('--dir', mkdtempSync(join(suite, 'data-')));
  args.push('--enable-debug-command', 'yes', '--loglevel', 'warning');
  let child;
  const launch = (...more) => {
    child = spawn(process.execPath, [...args, ...more], {
      stdio: ['ignore', verbose ? 'inherit' : 'ignore', 'inherit'],
    });
    // A clean exit is the SHUTDOWN of restart_from_log (helpers.tcl).
    child.once('exit', (code) => code === 0 && !child.killed && launch('--appendonly', 'yes'));
  };
  const stop = async () => {
    if (child.kill('SIGKILL')) await once(child, 'exit');
  };
  launch();
  for (let i = 0; i < 300; i++) {
    await after(100);
    const probe = spawnSync('redis-cli', [...(isTls ? tlsClient(suite) : []), '-p', String(port), 'ping']);
    if (probe.stdout?.toString().trim() === 'PONG') return { port, stop };
  }
  await stop();
  throw new Error('the server did not start');
}
