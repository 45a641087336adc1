/** Unary gRPC calls over `node:http2`. */
import type { ClientHttp2Session } from 'node:http2';

const HEAD = 5;

/** Resolves to the response message. Rejects unless the gRPC status is OK. */
export function unaryCall(session: ClientHttp2Session, path: string, request: Buffer): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    const stream = session.request({
      ':method': 'POST',
      ':path': path,
      'content-type': 'application/grpc',
      te: 'trailers',
    });
    const chunks: Buffer[] = [];
    let status: string | undefined;
    stream.on('data', (chunk: Buffer) => chunks.push(chunk));
    stream.on('trailers', (trailers) => {
      status = String(trailers['grpc-status']);
    });
    stream.on('error', reject);
    stream.on('end', () => {
      if (status !== '0') reject(new Error(`${path}: gRPC status ${status}`));
      else resolve(Buffer.concat(chunks).subarray(HEAD));
    });
    const head = Buffer.alloc(HEAD);
    head.writeUInt32BE(request.length, 1);
    stream.end(Buffer.concat([head, request]));
  });
}
