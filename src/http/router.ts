/**
 * Checks each request (request-checks.ts) and routes it by path. Next: keys/resource.ts for `/v1/keys/{key}`,
 * channels/resource.ts for pub/sub, api/ for the rest of `/v1`, and page/, metrics/ or health.ts otherwise.
 */

import type { IncomingMessage, ServerResponse } from 'node:http';
import { setImmediate as nextIteration } from 'node:timers/promises';
import type { User } from '../acceptor/acl/user.js';
import { curveReport } from '../coordinator/handlers/diagnostics/miss-curve.js';
import { isLoopback } from '../rings/messages/client-address.js';
import type { Api } from './api/app.js';
import type { BulkHandler } from './api/bulk.js';
import type { Caller } from './api/commands.js';
import { mediaTypeOf, readBody } from './body.js';
import { isChannelsPath, SOCKET_PATH, serveChannels, serveTicket, TICKETS_PATH } from './channels/resource.js';
import type { HttpContext } from './context.js';
import { health, liveness, readiness } from './health.js';
import { documentOf } from './json/document.js';
import { assertMayWriteKeys, assertServesKeys, keysRefusal } from './key-access.js';
import { etagOf, isNotModified } from './keys/etag.js';
import { KEYS_PATH } from './keys/key-request.js';
import { serveKey } from './keys/resource.js';
import type { HttpRequest, HttpResponse } from './messages.js';
import { CommandTimes } from './metrics/command-times.js';
import { metricsText } from './metrics/metrics.js';
import { METRICS_TYPE } from './metrics/text.js';
import { dashboardStats } from './page/stats.js';
import { topKeys } from './page/top-keys.js';
import { PROBLEM_JSON, Problem, type ProblemFormat } from './problem.js';
import { admit, assertMayRun, METHODS } from './request-checks.js';
import { sendChunks, sendEmpty, sendJson } from './send.js';
import { checkParameters, SERVER, type Target, targetOf } from './target.js';

type Page = (res: ServerResponse, query: Target['query'], user: User) => void | Promise<void>;

/** Pages are self-contained, so the policy forbids external resources. */
const PAGE_HEADERS = {
  'Content-Type': 'text/html; charset=utf-8',
  'Content-Security-Policy':
    "default-src 'none'; style-src 'unsafe-inline'; script-src 'unsafe-inline'; connect-src 'self'; img-src data:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
  'X-Content-Type-Options': 'nosniff',
  'Referrer-Policy': 'no-referrer',
  'Cache-Control': 'no-cache',
};

const JSON_HEADERS = { 'Content-Type': 'application/json', 'Cache-Control': 'no-cache' };

const CLUSTER_PATH = '/v1/cluster';
/** Allowed methods of the paths served by api/. */
const API_METHODS: Readonly<Record<string, string>> = {
  '/v1/keys': 'GET, HEAD, OPTIONS',
  '/v1/keys:batch': 'POST, OPTIONS',
  '/v1/keys:hottest': 'GET, HEAD, OPTIONS',
  '/v1/keys:biggest': 'GET, HEAD, OPTIONS',
  '/v1/commands': 'POST, OPTIONS',
  [CLUSTER_PATH]: 'GET, HEAD, OPTIONS',
  ...Object.fromEntries(
    ['add', 'promote', 'quorum', 'remove', 'snapshot', 'transfer'].map((name) => [
      `/v1/cluster/${name}`,
      'POST, OPTIONS',
    ]),
  ),
};
/** The dashboard's endpoints. */
const STATS_PATH = '/dashboard/figures';
const HISTORY_PATH = '/dashboard/history';
const TOP_KEYS_PATH = '/dashboard/keys';
const CURVE_PATH = '/dashboard/curve';
const COMMANDS_PATH = '/dashboard/commands';
const EDIT_PATH = '/dashboard/edit';
/** Those of them that `http-api` governs. */
const DASHBOARD_KEY_PATHS: ReadonlySet<string> = new Set([TOP_KEYS_PATH, COMMANDS_PATH, EDIT_PATH]);
/** Commands that the user must be allowed to run to see each page. */
const PAGE_NEEDS: Readonly<Record<string, readonly string[]>> = {
  '/metrics': ['info'],
  [STATS_PATH]: ['info', 'slowlog|get'],
  [HISTORY_PATH]: ['info', 'slowlog|get'],
  [CURVE_PATH]: ['memory|curve'],
  [TOP_KEYS_PATH]: ['hotkeys', 'bigkeys'],
};
/** Served by api/bulk.ts. */
const BULK_PATHS: ReadonlySet<string> = new Set(['/v1/keys:batch', '/v1/commands']);
const NOTHING = Buffer.alloc(0);
const PAGE_METHODS = 'GET, HEAD, OPTIONS';
const READS: ReadonlySet<string> = new Set(['GET', 'HEAD', 'OPTIONS']);

function callerOf({ socket }: IncomingMessage, user: User): Caller {
  return { user, isLocal: isLoopback(socket.remoteAddress), socket };
}

export class Router {
  readonly errors: ProblemFormat = PROBLEM_JSON;
  readonly hasSecretUrls = false;
  readonly #context: HttpContext;
  readonly #pages: ReadonlyMap<string, Page>;
  #api: Promise<Api> | undefined;
  #description: string | undefined;

  constructor(context: HttpContext) {
    this.#context = context;
    const { server } = context;
    const times = new CommandTimes();
    this.#pages = new Map<string, Page>([
      ['/livez', (res) => sendHealth(res, liveness())],
      ['/readyz', (res, query) => sendHealth(res, readiness(server, query?.has('noleader')))],
      ['/healthz', (res) => sendHealth(res, health(server))],
      [
        '/metrics',
        async (res) => {
          const text = await server.slices.run(metricsText(server, context.listeners, times));
          sendText(res, { 'Content-Type': METRICS_TYPE }, text);
        },
      ],
      ['/openapi.json', (res) => this.#sendDescription(res)],
      ['/', async (res) => sendConstant(res, PAGE_HEADERS, (await import('./page/pages.js')).DASHBOARD_PAGE)],
      [STATS_PATH, (res, _query, user) => this.#sendStats(res, user)],
      [HISTORY_PATH, (res, query) => this.#sendHistory(res, query)],
      [TOP_KEYS_PATH, async (res) => sendUncached(res, await topKeys(server))],
      [CURVE_PATH, async (res) => sendUncached(res, await curveReport(server))],
      ['/chat', (res) => this.#sendChat(res)],
      ['/docs', async (res) => sendConstant(res, PAGE_HEADERS, (await import('./page/pages.js')).DOCS_PAGE)],
    ]);
  }

  async #sendStats(res: ServerResponse, user: User): Promise<void> {
    const { server } = this.#context;
    const whyNoKeys = keysRefusal(server, res.req.socket, user)?.message ?? null;
    sendUncached(res, await server.slices.run(dashboardStats(server, whyNoKeys)));
  }

  async #sendHistory(res: ServerResponse, query: Target['query']): Promise<void> {
    const { history, server } = this.#context;
    const text = await server.slices.run(history.document(query?.get('from')));
    await server.slices.run(sendChunks(res, text, { 'Cache-Control': 'no-store' }));
  }

  async #sendChat(res: ServerResponse): Promise<void> {
    const { httpChat } = this.#context.server.config.current;
    if (!httpChat) throw new Problem(404, 'the chat room is closed (http-chat)');
    sendConstant(res, PAGE_HEADERS, (await import('./page/pages.js')).CHAT_PAGE);
  }

  async #sendDescription(res: ServerResponse): Promise<void> {
    const api = await this.#loadApi();
    this.#description ??= JSON.stringify(api.describe());
    sendConstant(res, JSON_HEADERS, this.#description);
  }

  /** Loaded on first use, to speed up startup. */
  #loadApi(): Promise<Api> {
    this.#api ??= loadApi(this.#context);
    return this.#api;
  }

  isPlain(method: string, url: string): boolean {
    return method !== 'POST' && url.startsWith(KEYS_PATH);
  }

  /** Serves every request for a key, however it was read. */
  servePlain(req: HttpRequest, res: HttpResponse, target: Target = targetOf(req.url ?? '/')): Promise<void> {
    const user = admit(this.#context.server, req, res, target);
    if (user === undefined) return Promise.resolve();
    this.#checkApi(req, target.path, user);
    return serveKey(this.#context, req, res, target, user);
  }

  /** Sends the response. On rejection, the caller sends the error. */
  async serve(req: IncomingMessage, res: ServerResponse): Promise<void> {
    const target = targetOf(req.url ?? '/');
    const { path } = target;
    if (path.startsWith(KEYS_PATH)) return this.servePlain(req, res, target);
    const { server, tickets } = this.#context;
    const ticketUser = isChannelsPath(path)
      ? tickets.userOf(target.query, server.elapsed(), req.headers['last-event-id'])
      : undefined;
    const user = admit(server, req, res, target, ticketUser);
    if (user === undefined) return;
    if (path.startsWith('/v1/')) this.#checkApi(req, path, user);
    else if (DASHBOARD_KEY_PATHS.has(path)) assertServesKeys(server, req.socket, user);
    if (isChannelsPath(path)) return serveChannels(this.#context, req, res, target, user);
    if (path === TICKETS_PATH) return serveTicket(this.#context, req, res, target, user);
    if (path === SOCKET_PATH)
      throw new Problem(426, 'there is a WebSocket here', { Upgrade: 'websocket', Connection: 'Upgrade' });
    if (API_METHODS[path] !== undefined) return this.#serveApi(req, res, target, user);
    if (path === COMMANDS_PATH || path === EDIT_PATH) return this.#serveDashboard(req, res, target, user);
    await this.#servePage(req, res, target, user);
  }

  #checkApi({ method = '', socket }: HttpRequest, path: string, user: User): void {
    const { server } = this.#context;
    // The cluster's status names no key, and the dashboard shows it too.
    if (path === CLUSTER_PATH && server.config.current.httpApi !== 'off') return;
    assertServesKeys(server, socket, user);
    // These POSTs may be read-only; each operation is checked separately.
    if (!READS.has(method) && !BULK_PATHS.has(path) && path !== TICKETS_PATH) assertMayWriteKeys(server);
  }

  async #serveApi(req: IncomingMessage, res: ServerResponse, { path, query }: Target, user: User): Promise<void> {
    const { method = '' } = req;
    const methods = API_METHODS[path] as string;
    if (method === 'OPTIONS') {
      sendEmpty(res, 204, { Allow: methods });
      return;
    }
    if (!methods.split(', ').includes(method)) throw new Problem(405, `there is no ${method} here`, { Allow: methods });
    const body = method === 'POST' ? await readJson(req, this.#context) : NOTHING;
    if (method === 'POST' && BULK_PATHS.has(path)) {
      const { BULK_HANDLERS } = await import('./api/bulk.js');
      const text = await (BULK_HANDLERS[path] as BulkHandler)(this.#context, callerOf(req, user), body, query);
      return this.#context.server.slices.run(sendChunks(res, text));
    }
    const parsed = body.length === 0 ? {} : { document: await this.#context.server.slices.run(documentOf(body)) };
    const headers = { 'Content-Type': 'application/json' };
    const { app } = await this.#loadApi();
    // HEAD is GET without the body.
    const asGet = method === 'HEAD' ? 'GET' : method;
    const answer = await app.request(
      query === undefined ? path : `${path}?${query}`,
      { method: asGet, headers },
      { user, ...parsed },
    );
    const text = (await answer.text()).trimEnd();
    res.writeHead(answer.status, {
      ...Object.fromEntries(answer.headers),
      'Content-Length': Buffer.byteLength(text) + 1,
    });
    res.end(method === 'HEAD' ? undefined : `${text}\n`);
  }

  /** Runs commands for the dashboard's key browser and command box. */
  async #serveDashboard(req: IncomingMessage, res: ServerResponse, { path, query }: Target, user: User): Promise<void> {
    const headers = { Allow: 'POST, OPTIONS' };
    if (req.method === 'OPTIONS') return sendEmpty(res, 204, headers);
    if (req.method !== 'POST') throw new Problem(405, `there is no ${req.method} here`, headers);
    checkParameters(query, 'db', 'encoding');
    const body = await readJson(req, this.#context);
    if (path === EDIT_PATH) {
      const { runEdit } = await import('./page/edit.js');
      return sendUncached(res, await runEdit(this.#context, user, body, query?.get('db')));
    }
    const { runDashboardCommands } = await import('./api/dashboard-commands.js');
    res.setHeader('Cache-Control', 'no-store');
    await this.#context.server.slices.run(
      sendChunks(res, await runDashboardCommands(this.#context, callerOf(req, user), body, query)),
    );
  }

  async #servePage(req: IncomingMessage, res: ServerResponse, { path, query }: Target, user: User): Promise<void> {
    const { method = '' } = req;
    if (path === SERVER && method === 'OPTIONS') return sendEmpty(res, 204, { Allow: METHODS });
    const page = this.#pages.get(path);
    if (page === undefined) throw new Problem(404, `there is nothing at ${path}; /docs says what there is`);
    if (method === 'OPTIONS') {
      sendEmpty(res, 204, { Allow: PAGE_METHODS });
      return;
    }
    if (!READS.has(method)) throw new Problem(405, `there is no ${method} here`, { Allow: PAGE_METHODS });
    if (path !== '/readyz') checkParameters(query, ...(path === HISTORY_PATH ? ['from'] : []));
    assertMayRun(this.#context.server.access, user, req, ...(PAGE_NEEDS[path] ?? []));
    await page(res, query, user);
  }
}

/** Other clients are served between the large modules. Node.js loads its `Response` at the first request. */
async function loadApi(context: HttpContext): Promise<Api> {
  await import('./api/schemas.js');
  await nextIteration();
  const api = (await import('./api/app.js')).createApi(context);
  await nextIteration();
  return api;
}

/** Reads a JSON body. Requiring the media type forces cross-origin pages through a CORS preflight. */
function readJson(req: IncomingMessage, { server }: HttpContext): Promise<Buffer> {
  const type = mediaTypeOf(req);
  if (type !== 'application/json') throw new Problem(415, `the body must be application/json, not '${type}'`);
  return readBody(req, server.config.current.httpJsonLimit, server);
}

function sendUncached(res: ServerResponse, value: unknown): void {
  res.setHeader('Cache-Control', 'no-store');
  sendJson(res, 200, value);
}

function sendHealth(res: ServerResponse, { status, body }: ReturnType<typeof liveness>): void {
  res.setHeader('Cache-Control', 'no-store');
  sendJson(res, status, body);
}

/** Sends static content with an ETag, or 304. */
function sendConstant(res: ServerResponse, headers: Readonly<Record<string, string>>, text: string): void {
  const etag = etagOf(Buffer.from(text));
  const all = etag === undefined ? headers : { ...headers, ETag: etag };
  if (isNotModified(res.req, etag)) res.writeHead(304, all).end();
  else sendText(res, all, text);
}

function sendText(res: ServerResponse, headers: Readonly<Record<string, string>>, text: string): void {
  res.writeHead(200, { ...headers, 'Content-Length': Buffer.byteLength(text) });
  res.end(text);
}
