/**
 * The floor of Node.js for HTTP and memcached, like support/floor.mjs: it parses and stores nothing, and a request's
 * first bytes choose a canned reply. Arguments: the port for TCP and UDP, and the value.
 */
import { createSocket } from 'node:dgram';
import { createServer } from 'node:net';

const { streamBaseState, kReadBytesOrError } = process.binding('stream_wrap');
const [port, value] = [Number(process.argv[2]), process.argv[3]];
const UDP_HEADER = 8;
const input = Buffer.alloc(64 * 1024);

/** The reply to the first request in `text`, and that request's length. HTTP is not pipelined. */
function kindOf(text) {
  const line = text.slice(0, text.indexOf('\n') + 1);
  if (line.startsWith('get'))
    return [`VALUE ${line.slice(4, -2)} 0 ${value.length}\r\n${value}\r\nEND\r\n`, line.length];
  if (line.startsWith('set')) return ['STORED\r\n', line.length + value.length + 2];
  if (line.startsWith('PUT')) return ['HTTP/1.1 204 No Content\r\n\r\n', text.length];
  if (!line.includes('HTTP')) return ['END\r\n', text.length];
  const status = line.includes('missing') ? '404 Not Found' : '200 OK';
  return [`HTTP/1.1 ${status}\r\nContent-Length: ${value.length}\r\n\r\n${value}`, text.length];
}

const tcp = createServer({ pauseOnConnect: true, noDelay: true }, (socket) => {
  const handle = socket._handle;
  /** By the length of a read. A connection sends one kind of request, and each read has only whole ones. */
  const replies = new Map();
  handle.onread = () => {
    const length = streamBaseState[kReadBytesOrError];
    if (length < 0) socket.destroy();
    if (length <= 0) return;
    if (!replies.has(length)) {
      const [reply, each] = kindOf(input.latin1Slice(0, length));
      replies.set(length, Buffer.from(reply.repeat(length / each)));
    }
    handle.writeBuffer(null, replies.get(length));
  };
  handle.useUserBuffer(input);
  handle.readStart();
});

const datagrams = new Map();
const udp = createSocket({ type: 'udp4', lookup: (host, _family, found) => found(null, host, 4) }, (request, from) => {
  const { length } = request;
  if (!datagrams.has(length))
    datagrams.set(length, Buffer.from(' '.repeat(UDP_HEADER) + kindOf(request.latin1Slice(UDP_HEADER))[0]));
  const reply = datagrams.get(length);
  for (let i = 0; i < UDP_HEADER; i++) reply[i] = request[i];
  udp.send(reply, from.port, from.address);
});
udp.bind(port, '127.0.0.1', () => tcp.listen(port, '127.0.0.1', () => console.log('Ready to accept connections')));
