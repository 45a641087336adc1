/** Options for the Redis listener and client connections. */

import { automaticIoThreads } from '../machine/shard-memory.js';
import { addresses } from '../types/bind.js';
import { INT_MAX, integer, octal, orAuto, UINT_MAX } from '../types/number.js';
import { mainPort } from '../types/port.js';
import { text } from '../types/text.js';
import { effective } from './option.js';

const PORT = 6379;

export const NETWORK = {
  port: effective(mainPort(PORT), {
    default: PORT,
    summary: 'TCP port to listen on; any: a free one; 0: a free one, or none if tls-port or unixsocket is set',
    unit: 'port',
  }),
  bind: effective(addresses(), {
    default: ['127.0.0.1', '-::1'],
    summary: 'addresses to listen on; a leading - makes one optional; *: all',
  }),
  unixsocket: effective(text(), {
    default: '',
    summary: 'Unix socket to listen on as well, relative to dir',
    unit: 'path',
  }),
  unixsocketperm: effective(octal(0, 0o777), {
    default: 0,
    summary: "permissions of the Unix socket, such as 770; 0: the umask's",
    unit: 'octal',
  }),
  'io-threads': effective(orAuto(integer(1, 128)), {
    default: 1,
    auto: 0,
    automatic: automaticIoThreads,
    summary:
      'threads that read and write TCP sockets, including the main thread; auto: 1 below 4 cores, else 1 + cores / 2, at most 7',
    unit: 'n',
  }),
  'io-threads-batch-us': effective(integer(0, 100_000), {
    default: 200,
    summary:
      'how long the main thread may wait for more requests while many clients of I/O threads are sending; 0: never',
    unit: 'microseconds',
    live: true,
  }),
  'tcp-backlog': effective(integer(0, INT_MAX), {
    default: 511,
    summary: 'connections that may wait to be accepted',
    unit: 'n',
  }),
  'tcp-keepalive': effective(integer(0, INT_MAX), {
    default: 300,
    summary: 'idle time before TCP keepalive probes are sent; 0: never',
    unit: 'seconds',
    live: true,
  }),
  timeout: effective(integer(0, INT_MAX), {
    default: 0,
    summary: 'idle time after which a client is closed; 0: never',
    unit: 'seconds',
    live: true,
  }),
  maxclients: effective(integer(1, UINT_MAX), {
    default: 10000,
    summary: 'maximum number of connected clients',
    unit: 'n',
    live: true,
  }),
};
