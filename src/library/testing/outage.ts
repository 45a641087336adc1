/**
 * Lets clients send what they have queued during an outage, before a reset removes its effects. Afterwards those commands
 * could not be told from the next test's, and failing them would cause unhandled rejections.
 */
import { type Address, type AddressOptions, addressOf, textOf } from './address.js';
import { sayOnce } from './redirect.js';

/** The fields that tell a client's state. Each client has only some of them. */
export interface KnownClient {
  readonly options?: AddressOptions & { readonly socket?: AddressOptions };
  readonly stream?: { readonly remoteAddress?: string; readonly remotePort?: number };
  /** ioredis and its cluster client. */
  readonly status?: string;
  readonly reconnectTimeout?: NodeJS.Timeout | null;
  readonly isCluster?: boolean;
  readonly delayQueue?: { readonly timeouts: object };
  connect(): Promise<unknown>;
  /** node-redis. */
  readonly isOpen?: boolean;
  readonly isReady?: boolean;
  /** node-redis 3. */
  readonly closing?: boolean;
  readonly ready?: boolean;
}

/** More than the longest default pause of node-redis, 2.2 seconds, and less than the 5 that Jest and Bun give a hook. */
const WAIT_MAX_MS = 3000;
const POLL_MS = 1;
/** node-redis writes a turn after it is ready, and a reply may cause another command. */
const QUIET_POLLS = 3;

export function addressOfClient({ isCluster, stream, options }: KnownClient, clusterNode?: Address): Address {
  if (isCluster) return clusterNode ?? addressOf();
  if (stream?.remoteAddress) return addressOf({ host: stream.remoteAddress, port: stream.remotePort });
  return addressOf(options?.socket ?? options);
}

/** After `disconnect()` during a pause, ioredis keeps its status, but has no timer. */
function isPausing({ status, reconnectTimeout }: KnownClient): boolean {
  return status === 'reconnecting' && Boolean(reconnectTimeout);
}

function isAway(client: KnownClient): boolean {
  const { status, delayQueue } = client;
  if (status === undefined)
    return (client.isOpen === true && client.isReady === false) || (client.closing === false && !client.ready);
  const isRetrying = status === 'ready' && Object.values(delayQueue?.timeouts ?? {}).some(Boolean);
  return isRetrying || isPausing(client) || status === 'connecting' || status === 'connect';
}

/** The pause may be long, or on a fake timer. If that fires later, ioredis sees that it is connected. */
function endPause(client: KnownClient): void {
  clearTimeout(client.reconnectTimeout ?? undefined);
  client.connect().catch(() => {});
}

/** Resolves to the clients that have not come back in time. `isBusy` tells whether the server has requests to run. */
export async function awaitReturn(clients: readonly KnownClient[], isBusy: () => boolean): Promise<KnownClient[]> {
  let isLate = false;
  const limit = setTimeout(() => {
    isLate = true;
  }, WAIT_MAX_MS);
  const hurried = new Set<KnownClient>();
  for (let quiet = 0; quiet < QUIET_POLLS && !isLate;) {
    await new Promise((resolve) => setTimeout(resolve, POLL_MS));
    for (const client of clients) {
      if (!isPausing(client) || hurried.has(client)) continue;
      hurried.add(client);
      endPause(client);
    }
    quiet = clients.some(isAway) || isBusy() ? 0 : quiet + 1;
  }
  clearTimeout(limit);
  return clients.filter(isAway);
}

export function sayStillAway(address: Address): void {
  sayOnce(
    `a client of ${textOf(address)} has not reconnected after a fault, so its queued commands may reach a later test. ` +
      'Close it at the end of its test.',
  );
}
