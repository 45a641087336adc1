/** A minimal `node:http` server as a baseline. Arguments: port, response size in bytes. */
import { createServer } from 'node:http';

const [port, bytes] = process.argv.slice(2).map(Number);
const body = Buffer.alloc(bytes, 'x');
const headers = { 'Content-Type': 'application/octet-stream', 'Content-Length': bytes };
createServer((_req, res) => {
  res.writeHead(200, headers);
  res.end(body);
}).listen(port, '127.0.0.1');
