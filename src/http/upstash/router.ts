/**
 * Upstash's REST protocol: authenticates each request (tokens.ts) and routes it by path. Next: streams.ts for
 * subscriptions and MONITOR, and otherwise requests.ts, run.ts and replies.ts.
 *
 * There is no check of the Host header, so the port works under any name. DNS rebinding gains nothing without a token.
 */

import type { IncomingMessage, ServerResponse } from 'node:http';
import { ReplyError } from '../../acceptor/clients/in-process/reply-parser.js';
import { readBody } from '../body.js';
import type { HttpContext } from '../context.js';
import { Problem, type ProblemFormat } from '../problem.js';
import { applyCors } from '../request-checks.js';
import { targetOf } from '../target.js';
import { ERRORS, formatOf, sendReplies } from './replies.js';
import { commandOfBody, commandOfPath, commandsOfBody, segmentsOf } from './requests.js';
import { runPipeline, runTransaction } from './run.js';
import { monitor, subscribe } from './streams.js';
import { authenticate } from './tokens.js';

const METHODS: readonly string[] = ['GET', 'HEAD', 'POST', 'PUT'];
const NOTHING = Buffer.alloc(0);

export class UpstashRouter {
  readonly errors: ProblemFormat = ERRORS;
  readonly hasSecretUrls = true;
  readonly #context: HttpContext;
  /** Numbers the responses. A read sees every acknowledged write, so a sync token that comes back is not needed. */
  #syncToken = 0;

  constructor(context: HttpContext) {
    this.#context = context;
  }

  /** Sends the response. On rejection, the caller sends the error. */
  async serve(req: IncomingMessage, res: ServerResponse): Promise<void> {
    const context = this.#context;
    const { server } = context;
    const { httpCorsOrigins, httpBodyLimit } = server.config.current;
    const { method = '', headers } = req;
    if (headers.origin !== undefined && applyCors(req, res, headers.origin, headers.host ?? '', httpCorsOrigins))
      return;
    if (!METHODS.includes(method)) throw new Problem(405, `there is no ${method} here`, { Allow: METHODS.join(', ') });
    const { path, query } = targetOf(req.url ?? '/');
    const caller = authenticate(server, req, query);
    const segments = segmentsOf(path);
    const route = segments[0]?.toLowerCase();
    if (route === 'subscribe' || route === 'psubscribe')
      return subscribe(context, req, res, caller, route, segments.slice(1));
    if (route === 'monitor') return monitor(context, req, res, caller);

    const isTransaction = route === 'multi-exec';
    const isMany = isTransaction || route === 'pipeline';
    if (isMany && segments.length > 1) throw new Problem(400, `the commands of /${route} belong in the body`);
    const format = formatOf(headers, isTransaction);
    const body = method === 'POST' || method === 'PUT' ? await readBody(req, httpBodyLimit, server) : NOTHING;
    const commands = isMany
      ? await server.slices.run(commandsOfBody(body))
      : [route === undefined ? await server.slices.run(commandOfBody(body)) : commandOfPath(segments, body, query)];
    const replies = await (isTransaction ? runTransaction : runPipeline)(context, caller, commands);
    const [first] = replies;
    const status = !isMany && first instanceof ReplyError ? 400 : 200;
    await server.slices.run(sendReplies(res, replies, { status, format, isMany, syncToken: ++this.#syncToken }));
  }
}
