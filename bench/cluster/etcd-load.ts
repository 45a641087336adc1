/** Closed-loop puts over etcd's gRPC API. Clients share connections, as in etcd's own benchmark. */
import { type ClientHttp2Session, connect } from 'node:http2';
import { unaryCall } from './grpc.js';
import { bytesField } from './protobuf.js';
import type { Run } from './run.js';

export interface EtcdLoad {
  readonly port: number;
  readonly clients: number;
  readonly connections: number;
  readonly seconds: number;
  readonly warmup: number;
}

const KEYS = 10_000;
const VALUE = Buffer.alloc(64, 'v');

export async function putToEtcd({ port, clients, connections, seconds, warmup }: EtcdLoad): Promise<Run> {
  const sessions = Array.from({ length: connections }, () => connect(`http://127.0.0.1:${port}`));
  const latencies: number[] = [];
  const from = performance.now() + warmup * 1000;
  const until = from + seconds * 1000;
  const client = async (session: ClientHttp2Session) => {
    for (let began = performance.now(); began < until;) {
      const key = Buffer.from(`key:${Math.floor(Math.random() * KEYS)}`);
      await unaryCall(session, '/etcdserverpb.KV/Put', Buffer.concat([bytesField(1, key), bytesField(2, VALUE)]));
      const now = performance.now();
      if (began >= from && now <= until) latencies.push(now - began);
      began = now;
    }
  };
  try {
    await Promise.all(
      Array.from({ length: clients }, (_, i) => client(sessions[i % connections] as ClientHttp2Session)),
    );
  } finally {
    for (const session of sessions) session.close();
  }
  latencies.sort((a, b) => a - b);
  const p99 = latencies[Math.floor(0.99 * latencies.length)];
  return { perSecond: latencies.length / seconds, p99Us: p99 === undefined ? undefined : p99 * 1000 };
}
