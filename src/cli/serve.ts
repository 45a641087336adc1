/** `ringshard serve` and `cache`: sets up the server log, the PID file and signal handlers, and starts the server. */

import { setEnvironmentData } from 'node:worker_threads';
import { humanBytes } from '../base/human-bytes.js';
import { isBug } from '../base/is-bug.js';
import { Logger } from '../base/logger/index.js';
import { testSharedReads } from '../base/socket/shared-reads.js';
import { RUNTIME } from '../base/system/runtime.js';
import { type Config, formatMemory, LiveConfig, resolveOutputPath } from '../config/index.js';
import { describePersistence, startsEmpty } from '../lifecycle/durability/stored-data.js';
import { Node } from '../lifecycle/node.js';
import type { Address, Server } from '../lifecycle/server.js';
import { formatAddress } from '../rings/messages/peer-address.js';
import { prepareYoungLimit } from '../shards/wasm/young-generation.js';
import { VERSION } from '../version.js';
import { EXIT_RUNTIME, fail } from './fail.js';
import { onNpmGone } from './npm-start.js';
import type { ServeLine } from './parse-command-line.js';
import { PidFile } from './pid-file.js';
import { followTitle } from './process-title.js';
import { raise } from './shared/signals.js';
import { shrinkHeapWhenIdle } from './shrink-heap.js';
import { StopSignals } from './stop-signals.js';

/** A thread takes 10 MiB for each shard, which is not worth it while the main thread has time to spare. */
const DEFERRAL = { busyMs: 200, withLog: true };

export async function serve({
  config,
  file,
  warnings,
  defaults,
  chosen,
  elsewhere,
  isCache,
}: ServeLine): Promise<void> {
  const live = new LiveConfig(config, { file, defaults, chosen, elsewhere });
  followTitle(live);
  // A reload must not end a server that is still starting.
  process.on('SIGHUP', () => {});
  // There is no host program, so the threads run the process's preloads too (bundle/start-thread.ts).
  setEnvironmentData('ringshard:standalone', true);
  const limitYoung = prepareYoungLimit();
  let log: Logger;
  try {
    log = new Logger({
      level: config.loglevel,
      format: config.logFormat,
      file: resolveOutputPath(config, config.logfile),
    });
  } catch (error) {
    fail(`ringshard: can't open the log file: ${(error as Error).message}`, EXIT_RUNTIME);
    return;
  }
  // Node.js prints the error to standard error, which may go nowhere, and then exits.
  process.on('uncaughtExceptionMonitor', (error) => log.bug('The server ends: the main thread has failed', error));
  for (const warning of warnings) log.warning(warning);
  const pidFile = new PidFile(config);
  const signals = new StopSignals({
    config: () => live.current,
    log,
    exit: (...how) => exit(pidFile, log, ...how),
  });
  onNpmGone(() => signals.abandoned(), true);
  try {
    pidFile.create();
    const { server } = await Node.start({
      config: live,
      log,
      isFresh: isCache && startsEmpty(config, live.isChosen('appendonly'), log),
      preloadsLua: true,
      deferral: DEFERRAL,
      onEnd: (exitCode, reason) => {
        if (reason !== undefined) log.warning(`The server ends: ${reason}`);
        exit(pidFile, log, exitCode);
      },
    });
    signals.started(server);
    pidFile.write(log);
    process.on('SIGHUP', () => reloadCertificates(server, log));
    // Log readiness last: a supervisor waiting for that line may send a signal at once.
    logReady(server, log);
    limitYoung();
    shrinkHeapWhenIdle();
    void reportCopiedReads(log);
  } catch (error) {
    if (isBug(error)) log.bug('the start has failed unexpectedly', error);
    log.warning(startFailure(error, config));
    exit(pidFile, log, EXIT_RUNTIME);
  }
}

async function reportCopiedReads(log: Logger): Promise<void> {
  if (RUNTIME === 'Node.js' && !(await testSharedReads()))
    log.notice(`Long values are copied once more: a test of reading into shared memory failed on ${process.version}`);
}

function logReady(server: Server, log: Logger): void {
  const [memcached] = server.listeners.memcachedAddresses;
  if (memcached !== undefined) log.notice(`memcached's protocols on port ${memcached.port}`);
  const [secure] = server.listeners.memcachedTlsAddresses;
  if (secure !== undefined) log.notice(`memcached's protocols over TLS on port ${secure.port}`);
  log.notice(readyText(server.parts.config.current, server));
}

/** The startup line: version, addresses, limits, persistence and how to connect. */
function readyText(config: Config, { listeners, httpAddresses, httpsAddresses, upstashAddresses }: Server): string {
  const { addresses, tlsAddresses, socketPath } = listeners;
  const where = [...addresses.map(formatAddress), ...tlsAddresses.map((address) => `${formatAddress(address)} (TLS)`)];
  if (socketPath !== undefined) where.push(socketPath);
  const shards = `${config.shards} shard${config.shards === 1 ? '' : 's'}`;
  const memory = `maxmemory ${roughly(config.maxmemory)} (${config.maxmemoryPolicy})`;
  const [plain] = addresses;
  const otherWay = socketPath === undefined ? `--tls ${cliTarget(tlsAddresses[0])}` : `-s ${socketPath}`;
  const client = `redis-cli ${plain === undefined ? otherWay : cliTarget(plain)}`;
  return (
    `Ready to accept connections: ringshard ${VERSION} on ${where.join(' and ')}, ${shards}, ${memory}, ` +
    `dispatch ${config.dispatch}${webText('HTTP', httpAddresses)}${webText('HTTPS', httpsAddresses)}` +
    `${webText('Upstash REST', upstashAddresses)}; ${describePersistence(config)}; connect with: ${client}`
  );
}

/** The options with which redis-cli reaches an address. Without `-h` it connects to 127.0.0.1. */
function cliTarget(address: Address | undefined): string {
  const isDefault = address === undefined || ['127.0.0.1', '0.0.0.0', '*'].includes(address.host);
  if (isDefault) return `-p ${address?.port}`;
  return `-h ${address.host === '::' ? '::1' : address.host} -p ${address.port}`;
}

function webText(name: string, [address]: readonly Address[]): string {
  return address === undefined ? '' : `, ${name} at ${name === 'HTTPS' ? 'https' : 'http'}://${formatAddress(address)}`;
}

/** Rounds sizes that are not whole megabytes, such as a default computed from the machine's memory. */
function roughly(bytes: number): string {
  const exact = formatMemory(bytes);
  return /^\d+[mg]b$/.test(exact) ? exact : humanBytes(bytes);
}

function startFailure(error: unknown, config: Config): string {
  const { message, cause = error } = error as Error;
  const { code, port = config.port } = cause as NodeJS.ErrnoException & { readonly port?: number };
  if (code === 'EADDRINUSE')
    return `Could not listen on port ${port}: Address already in use. Stop the program that has it, or choose another port`;
  if (code === 'EACCES') return `Could not listen on port ${port}: Permission denied. Choose a port above 1023`;
  return `Could not start: ${message}`;
}

/** If the files are unusable, the old certificates stay in use. */
function reloadCertificates(server: Server, log: Logger): void {
  const { tls, config } = server.parts;
  if (!tls.isOn && !config.current.tlsCluster) return;
  try {
    server.reloadTls();
    log.notice('Certificates and keys were read again');
  } catch (error) {
    log.warning(`The old certificates stay in use: ${(error as Error).message}`, {
      action: 'mend the files, then send SIGHUP',
    });
  }
}

function exit(pidFile: PidFile, log: Logger, exitCode: number, signal?: NodeJS.Signals): never {
  pidFile.remove();
  log.close();
  // process.exit() is unsafe while threads are loading.
  if (signal !== undefined) raise(signal);
  process.exit(exitCode);
}
