import { connect } from 'node:http2';
import { freePort } from '../../test/support/free-port.js';
import { etcdCommand, type RunningServer, startServer } from '../support/servers.js';
import { unaryCall } from './grpc.js';
import { message } from './protobuf.js';

const NAMES = ['etcd-a', 'etcd-b', 'etcd-c'];

export class EtcdCluster {
  readonly nodes: readonly RunningServer[];
  /** Load goes to the leader, which is etcd's best case. */
  readonly leader: RunningServer;

  private constructor(nodes: readonly RunningServer[], leader: RunningServer) {
    this.nodes = nodes;
    this.leader = leader;
  }

  static async start(): Promise<EtcdCluster> {
    const peers = await Promise.all(NAMES.map(async (name) => [name, `http://127.0.0.1:${await freePort()}`] as const));
    const nodes = await Promise.all(NAMES.map((name) => startServer(etcdCommand(name, Object.fromEntries(peers)))));
    const leads = await Promise.all(nodes.map(isLeader));
    return new EtcdCluster(nodes, nodes[leads.indexOf(true)] ?? (nodes[0] as RunningServer));
  }

  async stop(): Promise<void> {
    await Promise.all(this.nodes.map((node) => node.stop()));
  }
}

/** In a Status response, field 4 is the leader's id, and field 2 of the header is the responding node's. */
async function isLeader({ port }: RunningServer): Promise<boolean> {
  const session = connect(`http://127.0.0.1:${port}`);
  try {
    const fields = message(await unaryCall(session, '/etcdserverpb.Maintenance/Status', Buffer.alloc(0)));
    const header = fields.get(1);
    const own = Buffer.isBuffer(header) ? message(header).get(2) : undefined;
    return own !== undefined && own === fields.get(4);
  } finally {
    session.close();
  }
}
