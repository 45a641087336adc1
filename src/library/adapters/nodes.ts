/** The masters behind a cluster client, by their addresses. Any other client has one, whose name is empty. */
import { slotOf } from '../../base/slots.js';

interface IoredisCluster {
  readonly isCluster: true;
  readonly slots: readonly (readonly string[] | undefined)[];
  nodes(): { readonly options: { readonly host: string; readonly port: number } }[];
}

interface Master {
  readonly address: string;
}

interface NodeRedisCluster {
  readonly masters: readonly Master[];
  readonly slots: readonly ({ readonly master: Master } | undefined)[];
  nodeClient(master: Master): object | Promise<object>;
}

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
