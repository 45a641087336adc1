/** A build with two pages and a shell, and processes that call the handlers as Next.js does, without running it. */
import { existsSync, mkdirSync, mkdtempSync, promises, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { deflateSync } from 'node:zlib';
import { createServer, type EmbeddedServer } from 'ringshard';
import { type NextOptions, nextCacheHandler, nextUseCacheHandler } from 'ringshard/cache';
import { onTestFinished } from 'vitest';
import { FRAMEWORKS } from '../support/frameworks.js';

export interface Item {
  readonly kind: 'page' | 'fetch' | 'use';
  readonly key: string;
  readonly tags: readonly string[];
}

export interface Reading {
  /** Undefined for a miss. */
  readonly text: string | undefined;
  readonly isStale: boolean;
  /** Ends the load that follows the read. */
  store(text: string): Promise<void>;
}

/** The build has rendered both as `0`. */
export const PLAIN: Item = { kind: 'page', key: '/plain', tags: ['_N_T_/plain'] };
export const TAGGED: Item = { kind: 'page', key: '/tagged', tags: ['_N_T_/tagged', 'a'] };
/** The shell of TAGGED's route. It holds data whose tags it does not have. */
export const SHELL: Item = { kind: 'page', key: '/[name]', tags: ['_N_T_/[name]/page'] };

const RESUMED = {
  fetch: { a: { tags: ['fetched'] } },
  cache: { b: { tags: ['used-16.1'] }, c: { entry: { tags: ['used-16.5'] } } },
};
const POSTPONED = `4:null${deflateSync(JSON.stringify({ store: RESUMED })).toString('base64')}`;
const YEAR_SECONDS = 31_536_000;
const now = () => performance.timeOrigin + performance.now();
const headersOf = ({ tags }: Item) => ({ 'x-next-cache-tags': tags.join() });

/** Returns its `serverDistDir`. */
function writeBuild(code: string): string {
  const folder = mkdtempSync(join(FRAMEWORKS, 'build-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  const route = { initialRevalidateSeconds: false };
  const files: Record<string, string> = {
    BUILD_ID: 'constant',
    'server/app/page.js': code,
    'prerender-manifest.json': JSON.stringify({
      routes: { [PLAIN.key]: route, [TAGGED.key]: { ...route, srcRoute: SHELL.key } },
      dynamicRoutes: { [SHELL.key]: { fallback: SHELL.key } },
    }),
  };
  for (const page of [PLAIN, TAGGED, SHELL])
    for (const [ending, text] of [
      ['html', '0'],
      ['rsc', ''],
      ['meta', JSON.stringify({ headers: headersOf(page), postponed: page === SHELL ? POSTPONED : undefined })],
    ])
      files[`server/app${page.key}.${ending}`] = text as string;
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  return join(folder, 'server');
}

export class SiteProcess {
  readonly errors: string[] = [];
  /** Returns the error with which a command fails, if any. */
  fault: (command: string) => string | undefined = () => undefined;
  readonly #client;
  readonly #newHandler;
  readonly #uses;

  constructor(site: Site, code: string, given: NextOptions) {
    const call = (command: string, ...args: string[]) => {
      const error = this.fault(command);
      return error === undefined ? site.callAsApplication(command, ...args) : Promise.reject(new Error(error));
    };
    this.#client = { call, status: 'ready' };
    const options = {
      prefix: 'next:',
      timeout: '1m',
      lease: 1,
      onError: (error: unknown) => this.errors.push(`${error}`),
      ...given,
    };
    const Handler = nextCacheHandler(this.#client, options);
    const context = {
      serverDistDir: writeBuild(code),
      revalidatedTags: [],
      fs: { ...promises, existsSync, readFileSync },
    };
    this.#newHandler = () => new Handler({ ...context, _requestHeaders: {} });
    this.#uses = nextUseCacheHandler(this.#client, options);
    onTestFinished(() => this.stop());
  }

  /** `path` is the tag of the page that reads data. */
  async read(item: Item, path = '_N_T_/', handler = this.request()): Promise<Reading> {
    const { kind, key, tags } = item;
    if (kind === 'use') return this.#readUse(item, path);
    const context = kind === 'page' ? { kind: 'APP_PAGE' } : { kind: 'FETCH', tags, softTags: [path] };
    const hit = await handler.get(key, context);
    const valueWith = (html: string) => ({
      kind: context.kind,
      html,
      revalidate: YEAR_SECONDS,
      headers: headersOf(item),
    });
    return {
      text: (hit?.value as { html?: string } | undefined)?.html,
      isStale: hit !== null && hit.lastModified + (hit.cacheControl?.revalidate || YEAR_SECONDS) * 1000 < now(),
      store: (text) =>
        handler.set(key, valueWith(text), kind === 'page' ? { cacheControl: { revalidate: false } } : { tags }),
    };
  }

  request() {
    return this.#newHandler();
  }

  async see(item: Item, path?: string): Promise<string> {
    const { text = 'miss', isStale } = await this.read(item, path);
    return isStale ? `stale ${text}` : text;
  }

  async put(item: Item, text: string): Promise<void> {
    await (await this.read(item)).store(text);
  }

  async revalidate(tags: readonly string[], durations?: { expire?: number }): Promise<void> {
    await Promise.all([this.#uses.updateTags(tags, durations), this.request().revalidateTag(tags, durations)]);
  }

  /** Does what an idle process does each second. */
  async beat(): Promise<void> {
    await this.request().get('nothing', { kind: 'FETCH' });
  }

  stop(): void {
    this.#client.status = 'end';
    this.fault = () => 'closed';
  }

  async #readUse({ key, tags }: Item, path: string): Promise<Reading> {
    const hit = await this.#uses.get(key, [path]);
    const entry = { tags: [...tags], timestamp: now(), stale: 1, revalidate: YEAR_SECONDS, expire: YEAR_SECONDS };
    return {
      text: hit && (await new Response(hit.value).text()),
      isStale: hit?.revalidate === -1,
      store: (text) => this.#uses.set(key, Promise.resolve({ ...entry, value: new Blob([text]).stream() })),
    };
  }
}

/** Ends with its test. */
export class Site {
  server!: EmbeddedServer;
  #client!: ReturnType<EmbeddedServer['client']>;
  #application!: ReturnType<EmbeddedServer['client']>;
  #rules = '';

  /** `rules` are the ACL rules of the handlers' user. */
  static async open(rules = '+@all'): Promise<Site> {
    const site = new Site();
    site.#rules = rules;
    await site.restartServer();
    onTestFinished(() => site.server.close());
    return site;
  }

  async restartServer(): Promise<void> {
    const [old, oldClient] = [this.server, this.#application];
    const server = await createServer({ shards: 2 });
    const [client, application] = [server.client(), server.client()];
    await client.call('ACL', 'SETUSER', 'app', 'on', 'nopass', '~*', '+ping', ...this.#rules.split(' '));
    await application.call('AUTH', 'app', '');
    [this.server, this.#client, this.#application] = [server, client, application];
    // The commands under way are answered first.
    await oldClient?.call('PING');
    await old?.close();
  }

  call<Reply>(command: string, ...args: string[]): Promise<Reply> {
    return this.#client.call<Reply>(command, ...args);
  }

  callAsApplication(command: string, ...args: string[]): Promise<unknown> {
    return this.#application.call(command, ...args);
  }

  /** On a new machine. */
  start(code = 'one', options: NextOptions = {}): SiteProcess {
    return new SiteProcess(this, code, options);
  }
}
