/** A minimal `node:http` server as a baseline. Arguments: port, response body. */
import { createServer } from 'node:http';

const [port, text] = process.argv.slice(2);
const body = Buffer.from(text);
const headers = { 'Content-Type': 'application/octet-stream', 'Content-Length': body.length };
createServer((_req, res) => {
  res.writeHead(200, headers);
  res.end(body);
}).listen(Number(port), '127.0.0.1');
