/**
 * Starts the server behind `createServer`. In a sandbox such as Jest's, this module and its imports are loaded outside,
 * once for all test files (scripts/bundle/unsandboxed.mjs). What the program gets is made inside, by create-server.ts.
 */

import { randomUUID } from 'node:crypto';
import { Logger } from '../../base/logger/index.js';
import { nodeComplaint } from '../../base/system/node-version.js';
import { type Command, commandByName } from '../../config/commands/table.js';
import {
  ANY,
  type Config,
  type ConfigOptions,
  configOf,
  LiveConfig,
  resolveOutputPath,
  thisMachine,
} from '../../config/index.js';
import { describePersistence } from '../../lifecycle/durability/stored-data.js';
import { ServerFaults } from '../../lifecycle/faults/faults.js';
import { Node, type NodeOptions } from '../../lifecycle/node.js';
import type { Server } from '../../lifecycle/server.js';
import { despiteFakeTicks } from './fake-ticks.js';
import { ownListeners } from './own-listeners.js';

/** The main thread is the host program's. Starting a thread costs about as much as `busyMs`. */
const DEFERRAL = { busyMs: 50, withLog: false };

export interface StartOptions extends Required<Pick<NodeOptions, 'hasNoPort' | 'onEnd'>> {
  readonly onLog: ((line: string) => void) | undefined;
}

export interface StartedNode {
  readonly server: Server;
  readonly faults: ServerFaults;
  /** Whether other processes can know its address in advance. */
  readonly hasFixedAddress: boolean;
  /** MULTI in the server's own command table. */
  readonly multi: Command;
  /** Resolves to the reason if the data could not be saved. */
  stop(): Promise<string | undefined>;
}

/** Where an embedded server differs from the command line. The published types show these too. */
export const DEFAULTS = {
  port: 0,
  bind: ['127.0.0.1'],
  httpPort: 0,
  memcachedPort: 0,
  httpBind: ['127.0.0.1'],
  shards: 1,
} satisfies Partial<Config>;

export async function startNode(given: ConfigOptions, { hasNoPort, onLog, onEnd }: StartOptions): Promise<StartedNode> {
  const complaint = nodeComplaint(process.versions);
  if (complaint !== undefined) throw new Error(complaint);
  const { config, chosen } = configOf(given, thisMachine(), { ...DEFAULTS, upstashToken: randomUUID() });
  const isLogged = onLog !== undefined || given.loglevel !== undefined || given.logfile !== undefined;
  const log = new Logger({
    level: isLogged ? config.loglevel : 'nothing',
    format: config.logFormat,
    ...(onLog === undefined ? { file: resolveOutputPath(config, config.logfile) } : { write: onLog }),
  });
  const reminder = isLogged ? undefined : remindOfJoin(config);
  try {
    // Do not load a dump file that merely happens to be in the host program's working directory.
    const isFresh = given.dir === undefined && given.dbfilename === undefined && given.save === undefined;
    const node = await despiteFakeTicks(
      Node.start({ config: new LiveConfig(config, { chosen }), log, isFresh, hasNoPort, deferral: DEFERRAL, onEnd }),
    );
    const { server } = node;
    const { current } = server.parts.config;
    server.unref();
    noteListeners(new WeakRef(server));
    log.notice(`Ready: ${describePersistence(current)}`);
    const faults = new ServerFaults(server);
    return {
      server,
      faults,
      hasFixedAddress: hasFixedAddress(current),
      multi: commandByName('multi') as Command,
      stop: () => {
        // Shutdown answers the requests that it has received.
        faults.delay(0);
        return despiteFakeTicks(node.stop()).finally(() => log.close());
      },
    };
  } catch (error) {
    log.close();
    throw error;
  } finally {
    clearTimeout(reminder);
  }
}

/** Without a server log, nothing would show why a program hangs, as one does that awaits each node before the next. */
function remindOfJoin({ join, clusterWriteTimeout }: Config): NodeJS.Timeout | undefined {
  if (join === '') return undefined;
  const text =
    `createServer still waits for the cluster at ${join}. Start its nodes together, as with Promise.all, ` +
    "because a new cluster needs a majority of them. The option 'onLog' shows the reason";
  return setTimeout(() => process.emitWarning(text, 'RingshardWarning'), 2 * clusterWriteTimeout).unref();
}

function noteListeners(server: WeakRef<Server>): void {
  const { listeners, upstashAddresses } = server.deref() as Server;
  const isOpen = (): boolean => server.deref()?.isStopping === false;
  for (const { port } of [...listeners.addresses, ...listeners.tlsAddresses, ...upstashAddresses])
    ownListeners.set(port, isOpen);
  if (listeners.socketPath !== undefined) ownListeners.set(listeners.socketPath, isOpen);
}

function hasFixedAddress(config: Config): boolean {
  const { port, tlsPort, httpPort, httpTlsPort, memcachedPort, memcachedTlsPort, clusterEnabled } = config;
  const ports = [port, tlsPort, httpPort, httpTlsPort, memcachedPort, memcachedTlsPort, config.upstashPort];
  return clusterEnabled || config.unixsocket !== '' || ports.some((one) => one !== 0 && one !== ANY);
}
