/**
 * One node of a majority write in plain Node.js, which parses nothing and keeps no keys. The leader joins a turn's
 * requests to an entry, and answers them when it and one follower have written that. Each read from a client counts as
 * one request, so those must be short and not pipelined.
 *
 * Arguments: port, directory, and for the leader the ports of its followers.
 */
import { fdatasync, openSync, writeSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';

const HOST = '127.0.0.1';
const OK = Buffer.from('+OK\r\n');
/** No request has this byte. It ends an entry, and a follower returns one for each entry that it has written. */
const END = Buffer.of(0);

const [port, directory, ...followerPorts] = process.argv.slice(2);
const file = openSync(join(directory, 'log'), 'a');

function follow(leader, bytes) {
  writeSync(file, bytes);
  let entries = 0;
  for (let at = bytes.indexOf(0); at >= 0; at = bytes.indexOf(0, at + 1)) entries++;
  if (entries !== 0) leader.write(entries === 1 ? END : Buffer.alloc(entries));
}

/** The clients of each uncommitted entry. */
const uncommitted = [];
const requests = [];
let committed = 0;

const followers = followerPorts.map((to) => {
  let written = 0;
  return connect({ port: Number(to), host: HOST, noDelay: true }).on('data', ({ length }) => {
    for (written += length; committed < written; committed++)
      for (const client of uncommitted.shift()) client.write(OK);
  });
});

function lead(client, request) {
  if (requests.push(request) === 1) {
    uncommitted.push([]);
    setImmediate(append);
  }
  uncommitted.at(-1).push(client);
}

function append() {
  requests.push(END);
  const entry = Buffer.concat(requests.splice(0));
  for (const follower of followers) follower.write(entry);
  writeSync(file, entry);
}

setInterval(fdatasync, 1000, file, (error) => {
  if (error) throw error;
});
const take = followers.length === 0 ? follow : lead;
createServer({ noDelay: true }, (socket) => {
  socket.on('data', (bytes) => take(socket, bytes)).on('error', () => socket.destroy());
}).listen(Number(port), HOST, () => console.log('Ready to accept connections'));
