/**
 * The floor of a cluster, like floor.mjs: a node that makes only the system calls of forwarding. Each read of a client is
 * one request. The nodes own these in turn, and a request to another node and its reply are one byte each.
 *
 * Arguments: its port, and those of the other nodes. Without others it is one of those, and echoes.
 */
import { once } from 'node:events';
import { connect, createServer } from 'node:net';

const { streamBaseState, kReadBytesOrError } = process.binding('stream_wrap');
const [port, ...others] = process.argv.slice(2).map(Number);
const OK = Buffer.from('+OK\r\n');
const BYTES = Array.from({ length: 256 }, (_, count) => Buffer.alloc(count));
const input = Buffer.alloc(64 * 1024);

function read(socket, received) {
  const handle = socket._handle;
  handle.useUserBuffer(input);
  handle.onread = () => {
    const length = streamBaseState[kReadBytesOrError];
    if (length < 0) socket.destroy();
    if (length > 0) received(handle, length);
  };
  handle.readStart();
}

async function linkTo(other) {
  const socket = connect({ host: '127.0.0.1', port: other, noDelay: true });
  await once(socket, 'connect');
  const waiting = [];
  read(socket, (_, replies) => {
    for (let i = 0; i < replies; i++) waiting.shift().writeBuffer(null, OK);
  });
  return (client) => {
    waiting.push(client);
    socket._handle.writeBuffer(null, BYTES[1]);
  };
}

const owners = [(client) => client.writeBuffer(null, OK), ...(await Promise.all(others.map(linkTo)))];
let requests = 0;
const route = (client) => owners[requests++ % owners.length](client);
const echo = (link, length) => link.writeBuffer(null, BYTES[length]);

createServer({ pauseOnConnect: true, noDelay: true }, (socket) =>
  read(socket, others.length === 0 ? echo : route),
).listen(port, '127.0.0.1', () => console.log('Ready to accept connections'));
