/**
 * Standalone servers that know nothing of each other, behind a made-up slot map. The load is divided as for a cluster, so
 * they show what that alone costs.
 */
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { type RunningServer, withServers } from '../../support/servers.js';
import { singleCommand } from './fleet.js';

const SLOTS = 16_384;

/** `use` gets the port that answers CLUSTER NODES, and the servers' processes. */
export function withUnrelated<T>(count: number, use: (port: number, pids: number[]) => Promise<T>): Promise<T> {
  return withServers(
    Array.from({ length: count }, () => singleCommand()),
    async (servers) => {
      const text = servers.map((server, i) => nodeLine(server, i, count)).join('');
      const directory = createServer((socket) => {
        socket.on('error', () => {}).once('data', () => socket.end(`$${text.length}\r\n${text}\r\n`));
      }).listen(0, '127.0.0.1');
      try {
        await once(directory, 'listening');
        return await use(
          (directory.address() as AddressInfo).port,
          servers.map(({ pid }) => pid),
        );
      } finally {
        directory.close();
      }
    },
  );
}

function nodeLine({ port }: RunningServer, i: number, count: number): string {
  const [first, end] = [i, i + 1].map((border) => Math.round((border * SLOTS) / count)) as [number, number];
  return `${i} 127.0.0.1:${port}@0 master - 0 0 1 connected ${first}-${end - 1}\n`;
}
