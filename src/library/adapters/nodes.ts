/** The masters behind a cluster client, by their addresses. Any other client has one, whose name is empty. */
import { slotOf } from '../../base/slots.js';
import { idle } from './deadlines.js';

interface IoredisCluster {
  readonly isCluster: true;
  readonly slots: readonly (readonly string[] | undefined)[];
  nodes(): { readonly options: { readonly host: string; readonly port: number } }[];
  refreshSlotsCache(done: () => void): void;
}

interface Master {
  readonly address: string;
  readonly client?: { readonly options?: NodeOptions };
}

interface NodeOptions {
  readonly socket?: object;
}

interface NodeRedisCluster {
  readonly masters: readonly Master[];
  readonly slots: readonly ({ readonly master: Master } | undefined)[];
  nodeClient(master: Master): object | Promise<object>;
  /** From version 5 on. No public method reads the topology again. */
  readonly _self?: {
    readonly _options?: { readonly rootNodes: readonly NodeOptions[] };
    readonly _slots?: { rediscover(startWith: { readonly options: NodeOptions }): Promise<void> };
  };
  duplicate(options: object): NodeRedisCluster;
  on(event: 'error', listener: () => void): this;
  connect(): Promise<unknown>;
  destroy(): void;
}

/** How long a node may take to tell the topology. */
const ASK_MS = 1000;
/** The same for the client itself. After a failure it asks its root nodes without a limit, and one may be silent. */
const REDISCOVER_MS = 10_000;
/** Counts the questions, so that each goes to another node. */
let turn = 0;

const isOfIoredis = (client: object): client is IoredisCluster => (client as IoredisCluster).isCluster === true;
const isOfNodeRedis = (client: object): client is NodeRedisCluster => 'masters' in client;

/** Empty until a cluster client has connected. */
export function nodesOf(client: object): string[] {
  if (isOfIoredis(client)) return [...new Set(client.slots.flatMap((nodes) => nodes?.[0] ?? []))];
  return isOfNodeRedis(client) ? client.masters.map(({ address }) => address) : [''];
}

export function nodeOfKey(client: object, key: string): string | undefined {
  if (isOfIoredis(client)) return client.slots[slotOf(Buffer.from(key))]?.[0];
  return isOfNodeRedis(client) ? client.slots[slotOf(Buffer.from(key))]?.master.address : '';
}

export async function clientOfNode(client: object, node: string): Promise<object> {
  let found: object | undefined = client;
  if (isOfIoredis(client)) {
    found = client.nodes().find(({ options }) => `${options.host}:${options.port}` === node);
  } else if (isOfNodeRedis(client)) {
    const master = client.masters.find(({ address }) => address === node);
    found = master && (await client.nodeClient(master));
  }
  if (found === undefined) throw new Error(`the client no longer knows the node ${node}`);
  return found;
}

const topologyOf = (client: object): string => [...new Set(nodesOf(client))].sort().join();

/** Makes a cluster client read the topology again. Returns whether its masters have changed. Never rejects. */
export async function findNewMasters(client: object): Promise<boolean> {
  try {
    const before = topologyOf(client);
    if (isOfIoredis(client)) await new Promise<void>((resolve) => client.refreshSlotsCache(() => resolve()));
    else if (isOfNodeRedis(client)) await Promise.race([rediscover(client), idle(3 * ASK_MS)]);
    return topologyOf(client) !== before;
  } catch {
    // The outage has been reported, and the next call asks another node.
    return false;
  }
}

/** A duplicate asks first, because node-redis would wait for a silent node without end, and never ask another again. */
async function rediscover(client: NodeRedisCluster): Promise<void> {
  const { _options, _slots } = client._self ?? {};
  if (_options === undefined || _slots === undefined) return;
  const known = [..._options.rootNodes, ...client.masters.flatMap((master) => master.client?.options ?? [])];
  const node = known[turn++ % known.length];
  const within = (ms: number): NodeOptions => ({
    ...node,
    socket: { ...node?.socket, connectTimeout: ms, socketTimeout: ms },
  });
  const rootNodes = [within(ASK_MS)];
  const duplicate = client.duplicate({ rootNodes, minimizeConnections: true, clientSideCache: undefined });
  await duplicate.on('error', () => {}).connect();
  const isBetter = await hasOtherLiveMasters(duplicate, client).finally(() => duplicate.destroy());
  if (isBetter) await _slots.rediscover({ options: within(REDISCOVER_MS) });
}

/** A node that has not yet missed its master still names it, also when the client has already left that one. */
async function hasOtherLiveMasters(duplicate: NodeRedisCluster, client: NodeRedisCluster): Promise<boolean> {
  if (topologyOf(duplicate) === topologyOf(client)) return false;
  const known = nodesOf(client);
  const added = duplicate.masters.filter(({ address }) => !known.includes(address));
  const connected = Promise.all(added.map((master) => duplicate.nodeClient(master)));
  return (await Promise.race([connected, idle(ASK_MS)])) !== undefined;
}
