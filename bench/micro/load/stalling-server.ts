/**
 * A server with known latencies: it answers GETs at once, but stalls at fixed intervals. Usage: `stalling-server.ts
 * <port> <everyMs> <forMs>`.
 */
import { createServer } from 'node:net';

/** Lines per request: `*2 $3 GET $<n> <key>`. */
const LINES = 5;
const LINE_FEED = 10;
const REPLY = '$2\r\nok\r\n';

const [port = 0, everyMs = 0, forMs = 0] = process.argv.slice(2).map(Number);
const sleepWord = new Int32Array(new SharedArrayBuffer(4));

function stallAt(time: number): void {
  setTimeout(() => {
    Atomics.wait(sleepWord, 0, 0, forMs);
    stallAt(time + everyMs);
  }, time - performance.now());
}

const server = createServer({ noDelay: true }, (socket) => {
  let lines = 0;
  socket.on('data', (bytes) => {
    for (const byte of bytes) if (byte === LINE_FEED) lines++;
    const requests = Math.floor(lines / LINES);
    lines -= requests * LINES;
    if (requests > 0) socket.write(REPLY.repeat(requests));
  });
  // Clients may disconnect in the middle of a reply.
  socket.on('error', () => socket.destroy());
});
server.listen(port, '127.0.0.1', () => {
  stallAt(performance.now() + everyMs);
  process.stdout.write('Ready to accept connections\n');
});
