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
import type { HttpRequest, HttpResponse } from '../messages.js';
import { Problem, type ProblemFormat } from '../problem.js';
import { applyCors } from '../request-checks.js';
import { targetOf } from '../target.js';
import { ERRORS, formatOf, sendReplies } from './replies.js';
import { commandOfBody, commandOfPath, commandsOfBody, segmentsOf } from './requests.js';
import { runPipeline, runTransaction } from './run.js';
import { monitor, subscribe } from './streams.js';
import { authenticate, type Caller } from './tokens.js';

const METHODS: readonly string[] = ['GET', 'HEAD', 'POST', 'PUT'];
const NOTHING = Buffer.alloc(0);
/** The routes of streams.ts. */
const STREAMS = /^\/(?:p?subscribe|monitor)/i;

interface Admitted {
  readonly caller: Caller;
  readonly segments: readonly string[];
  /** The first segment, in lower case. */
  readonly route: string | undefined;
  readonly query: URLSearchParams | undefined;
}

export class UpstashRouter {
  readonly errors: ProblemFormat = ERRORS;
  readonly hasSecretUrls = true;
  readonly #context: HttpContext;
  /** Numbers the responses. A read sees every acknowledged write, so a sync token that comes back is not needed. */
  #syncToken = 0;

  constructor(context: HttpContext) {
    this.#context = context;
  }

  isPlain(_method: string, url: string): boolean {
    return !STREAMS.test(url);
  }

  servePlain(req: HttpRequest, res: HttpResponse): Promise<void> {
    const admitted = this.#admit(req, res);
    return admitted === undefined ? Promise.resolve() : this.#run(req, res, admitted);
  }

  /** Sends the response. On rejection, the caller sends the error. */
  async serve(req: IncomingMessage, res: ServerResponse): Promise<void> {
    const admitted = this.#admit(req, res);
    if (admitted === undefined) return;
    const { caller, route, segments } = admitted;
    if (route === 'subscribe' || route === 'psubscribe')
      return subscribe(this.#context, req, res, caller, route, segments.slice(1));
    return route === 'monitor' ? monitor(this.#context, req, res, caller) : this.#run(req, res, admitted);
  }

  /** Undefined after answering a CORS preflight. Throws a Problem to refuse the request. */
  #admit(req: HttpRequest, res: HttpResponse): Admitted | undefined {
    const { server } = this.#context;
    const { httpCorsOrigins } = server.config.current;
    const { method = '', headers } = req;
    if (headers.origin !== undefined && applyCors(req, res, headers.origin, headers.host ?? '', httpCorsOrigins))
      return undefined;
    if (!METHODS.includes(method)) throw new Problem(405, `there is no ${method} here`, { Allow: METHODS.join(', ') });
    const { path, query } = targetOf(req.url ?? '/');
    const caller = authenticate(server, req, query);
    const segments = segmentsOf(path);
    return { caller, segments, route: segments[0]?.toLowerCase(), query };
  }

  async #run(req: HttpRequest, res: HttpResponse, { caller, segments, route, query }: Admitted): Promise<void> {
    const context = this.#context;
    const { server } = context;
    const { httpBodyLimit } = server.config.current;
    const { method, headers } = req;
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
