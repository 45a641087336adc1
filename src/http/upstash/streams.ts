/** `/subscribe/{channel}`, `/psubscribe/{pattern}` and `/monitor`, as Server-Sent Events. */

import type { IncomingMessage, ServerResponse } from 'node:http';
import { InProcessConnection } from '../../acceptor/clients/in-process/connection.js';
import { ReplyParser } from '../../acceptor/clients/in-process/reply-parser.js';
import type { MessageEncoder } from '../../acceptor/pubsub/delivery.js';
import { openEventStream } from '../channels/events.js';
import type { HttpContext } from '../context.js';
import { Problem } from '../problem.js';
import { assertMayRun } from '../request-checks.js';
import { decodeBytes } from '../target.js';
import type { Caller } from './tokens.js';

/**
 * `data` has a character for each byte. Upstash's client takes each line that begins with `data: ` for an event, so a
 * further line omits the optional space, and cannot pass for a message. A line's own space needs one before it.
 */
function eventOf(data: string): Buffer {
  return Buffer.from(`data: ${data.replace(/(?:\r\n?|\n)( ?)/g, '\ndata:$1$1')}\n\n`, 'latin1');
}

const asEvent: MessageEncoder = (delivery) => {
  const { pattern, channel } = delivery;
  const head = pattern === undefined ? 'message' : `pmessage,${pattern}`;
  return eventOf(`${head},${channel},${delivery.payload().toString('latin1')}`);
};

/** `segments` are the percent-encoded channels or patterns. */
export function subscribe(
  context: HttpContext,
  req: IncomingMessage,
  res: ServerResponse,
  { user }: Caller,
  command: 'subscribe' | 'psubscribe',
  segments: readonly string[],
): void {
  if (segments.length === 0) throw new Problem(400, `wrong number of arguments for '${command}' command`);
  const names = [...new Set(segments.map((segment) => decodeBytes(segment).toString('latin1')))];
  const listener = openEventStream(context, req, res, user, asEvent, (opened) => {
    opened.obeysHttpApi = false;
    for (const name of names) opened.listen(command === 'subscribe' ? 'channel' : 'pattern', name);
  });
  req.resume();
  for (const [i, name] of names.entries()) listener?.send(eventOf(`${command},${name},${i + 1}`));
}

/** Passes on the lines of a connection that runs MONITOR. The listener subscribes to nothing, but limits the output. */
export function monitor(
  context: HttpContext,
  req: IncomingMessage,
  res: ServerResponse,
  { user, isReadOnly }: Caller,
): void {
  const { server } = context;
  if (isReadOnly) throw new Problem(403, "NOPERM a read-only token may not run the 'monitor' command", {}, 'NOPERM');
  assertMayRun(server.access, user, req, 'monitor');
  const listener = openEventStream(context, req, res, user, asEvent, (opened) => {
    opened.obeysHttpApi = false;
  });
  req.resume();
  if (listener === undefined) return;
  const parser = new ReplyParser({
    wantsBytes: () => false,
    reply: (line) => {
      // Shutdown ends the response before it closes the connection.
      if (!res.writableEnded) listener.send(eventOf(line === 'OK' ? '"OK"' : String(line)));
    },
    push: () => {},
  });
  const events = { received: (bytes: Buffer) => parser.feed(bytes), closed: () => req.socket.destroySoon() };
  const connection = new InProcessConnection(server, events, true);
  connection.client.name = 'http-upstash';
  server.access.attach(connection.client.connection, user);
  connection.write(Buffer.from('MONITOR\r\n'));
  res.once('close', () => connection.destroy());
}
