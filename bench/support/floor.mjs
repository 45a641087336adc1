/**
 * A server that parses and stores nothing, as a bound on what any server in Node can reach. It does one read and one
 * write per batch, on the socket's handle. A connection's first bytes choose a canned reply, and the bytes received
 * say how many are due.
 *
 * Arguments: port, and a JSON list with each kind of request's `start`, `requestBytes` and `reply`. Without a size, each
 * read is one request.
 */
import { createServer } from 'node:net';

const { streamBaseState, kReadBytesOrError } = process.binding('stream_wrap');
const DEPTH_MAX = 16;
/** A request may be this much shorter than `requestBytes`, because its numbers have fewer digits. */
const SHORTER_MAX = 12;
const readBuffer = Buffer.alloc(64 * 1024);

const kinds = JSON.parse(process.argv[3]).map(({ start, requestBytes, reply }) => ({
  start,
  requestBytes,
  replies: Array.from({ length: DEPTH_MAX + 1 }, (_, count) => Buffer.from(reply.repeat(count))),
}));

const server = createServer({ pauseOnConnect: true, noDelay: true }, (socket) => {
  const { _handle: handle } = socket;
  let kind;
  let received = 0;
  handle.useUserBuffer(readBuffer);
  handle.onread = () => {
    const bytes = streamBaseState[kReadBytesOrError];
    if (bytes < 0) {
      socket.destroy();
      return;
    }
    if (bytes === 0) return;
    kind ??= kinds.find(({ start }) => readBuffer.latin1Slice(0, start.length) === start);
    received += bytes;
    const { requestBytes = received } = kind;
    if (received < requestBytes - SHORTER_MAX) return;
    // Rounded, because a number in a request may have a digit more or less.
    handle.writeBuffer(null, kind.replies[Math.round(received / requestBytes)]);
    received = 0;
  };
  handle.readStart();
});
server.listen(Number(process.argv[2]), '127.0.0.1', () => console.log('Ready to accept connections'));
