/** `POST /v1/channels/{name}`: publishes the body. Next: clients/in-process/client.ts sends the PUBLISH. */

import type { IncomingMessage, ServerResponse } from 'node:http';
import { z } from 'zod';
import type { User } from '../../acceptor/acl/user.js';
import type { Name } from '../../acceptor/pubsub/delivery.js';
import { mediaTypeOf, readBody } from '../body.js';
import type { HttpContext } from '../context.js';
import { documentOf } from '../json/document.js';
import { Problem } from '../problem.js';
import { sendJson } from '../send.js';
import { checkParameters, type Target } from '../target.js';
import { explain } from '../validation.js';
import { bytesOfName, nameOfPath } from './names.js';
import { checkChannel } from './permission.js';

/** A message in JSON. */
export const Message = z.union([
  z.strictObject({ message: z.string() }),
  z.strictObject({ messageBase64: z.base64() }),
]);

function bytesOfMessage(message: z.infer<typeof Message>): Buffer {
  return 'message' in message ? Buffer.from(message.message) : Buffer.from(message.messageBase64, 'base64');
}

/** Runs PUBLISH, so it appears in the command statistics. Returns the number of receivers. */
export async function publish(context: HttpContext, user: User, name: Name, message: Buffer): Promise<number> {
  checkChannel(context, 'publish', 'channel', name, user);
  return (await context.client('channels', 0, user).call(['PUBLISH', bytesOfName(name), message])) as number;
}

export async function servePublish(
  context: HttpContext,
  req: IncomingMessage,
  res: ServerResponse,
  { path, query }: Target,
  user: User,
): Promise<void> {
  checkParameters(query);
  const name = nameOfPath(path);
  checkChannel(context, 'publish', 'channel', name, user);
  const { httpBodyLimit, httpJsonLimit } = context.server.config.current;
  const isJson = mediaTypeOf(req) === 'application/json';
  const body = await readBody(req, isJson ? httpJsonLimit : httpBodyLimit, context.server);
  sendJson(res, 200, { receivers: await publish(context, user, name, isJson ? await messageOf(context, body) : body) });
}

async function messageOf({ server }: HttpContext, body: Buffer): Promise<Buffer> {
  const message = Message.safeParse(await server.slices.run(documentOf(body)));
  if (!message.success) throw new Problem(400, explain(message.error));
  return bytesOfMessage(message.data);
}
