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
const { streamBaseState, kReadBytesOrError } = process.binding('stream_wrap');
/** Maximum number of messages or replies in one write. */
const MAX_BATCH = 8192;
const readBuffer = Buffer.alloc(64 * 1024);
const messages = Buffer.from(message.repeat(MAX_BATCH));
const subscribers = new Set();
let reply = '';
let replies = Buffer.alloc(0);
let due = 0;

const write = (handle, bytes) => handle.writeBuffer(null, bytes);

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
