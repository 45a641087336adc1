/** A TCP balancer that follows /readyz. It neither reads requests nor repeats them, so it hides no error. */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { pipeline } from 'node:stream';
import type { ClusterNode } from '../../support/cluster/node.js';
import { isReady } from '../../support/diskless.js';
import { closing } from '../library.js';

/** Returns its port. It asks for each connection, since an interval would have to suit the machine's speed. */
export async function startBalancer(nodes: () => readonly ClusterNode[]): Promise<number> {
  let turn = 0;
  const server = createServer({ noDelay: true }, async (client) => {
    client.on('error', () => {});
    const all = nodes();
    const first = turn++ % all.length;
    for (const node of [...all.slice(first), ...all.slice(0, first)]) {
      if (!(await isReady(node))) continue;
      pipeline(client, connect({ host: '127.0.0.1', port: node.ports.client, noDelay: true }), client, () => {});
      return;
    }
    client.destroy();
  });
  closing(server, () => server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return (server.address() as AddressInfo).port;
}
