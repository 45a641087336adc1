/**
 * A minimal publish/subscribe server, as an upper bound on what Node can do. It handles only this benchmark's traffic
 * and parses nothing: a read of a SUBSCRIBE's length subscribes, and all other bytes count as fixed-size PUBLISH
 * requests. It uses socket handles directly, bypassing streams.
 *
 * Arguments: SUBSCRIBE reply, message, port, SUBSCRIBE length, PUBLISH length.
 */
import { createServer } from 'node:net';

const [confirmation, message, ...numbers] = process.argv.slice(2);
const [port, subscribeBytes, publishBytes] = numbers.map(Number);
const { streamBaseState, kReadBytesOrError, WriteWrap } = process.binding('stream_wrap');
/** Maximum number of messages or replies in one write. */
const MAX_BATCH = 8192;
const readBuffer = Buffer.alloc(64 * 1024);
const messages = Buffer.from(message.repeat(MAX_BATCH));
const subscribers = new Set();
let reply = '';
let replies = Buffer.alloc(0);
let due = 0;

/** From Node 24 on, a write creates its own request object when it needs one. */
const makesRequests = Number.parseInt(process.versions.node, 10) >= 24;
let request = makesRequests ? null : newRequest();

function newRequest() {
  return Object.assign(new WriteWrap(), { oncomplete: () => {} });
}

function write(handle, bytes) {
  handle.writeBuffer(request, bytes);
  // After a partial write, the request object stays in use until the rest is sent.
  if (!makesRequests && request.getAsyncId() !== -1) request = newRequest();
}

function flushMessages() {
  const bytes = messages.subarray(0, due * message.length);
  due = 0;
  for (const handle of subscribers) write(handle, bytes);
}

function listen(handle) {
  subscribers.add(handle);
  reply = `:${subscribers.size}\r\n`;
  replies = Buffer.from(reply.repeat(MAX_BATCH));
  write(handle, Buffer.from(confirmation));
}

const server = createServer({ pauseOnConnect: true, noDelay: true }, (socket) => {
  const { _handle: handle } = socket;
  let rest = 0;
  handle.useUserBuffer(readBuffer);
  handle.onread = () => {
    const bytes = streamBaseState[kReadBytesOrError];
    if (bytes < 0) {
      subscribers.delete(handle);
      socket.destroy();
    } else if (bytes === subscribeBytes) {
      listen(handle);
    } else {
      const count = Math.floor((rest + bytes) / publishBytes);
      rest += bytes - count * publishBytes;
      if (count === 0) return;
      if (due === 0) setImmediate(flushMessages);
      due += count;
      write(handle, replies.subarray(0, count * reply.length));
    }
  };
  handle.readStart();
});
server.listen(port, '127.0.0.1', () => console.log('Ready to accept connections'));
