/** The output of `next build`: its identity and its prerendered pages. */
import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { appendFile, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { builtInCacheHandler, builtInLifetimes } from './built-in.js';
import { type BuildFacts, pageTag } from './outdated-pages.js';
import type { CacheControl, GetContext, HandlerContext, Hit, NextCacheHandler } from './types.js';
import { resumedTagsOf, tagsOf } from './values.js';

/** Of prerender-manifest.json. */
interface Route {
  readonly srcRoute?: string | null;
  readonly initialRevalidateSeconds?: number | false;
  readonly initialExpireSeconds?: number;
  readonly fallback?: unknown;
  readonly fallbackSourceRoute?: string;
  readonly fallbackRevalidate?: number | false;
  readonly fallbackExpire?: number;
}

/** As Next.js draws it. With a `deploymentId` or `generateBuildId`, different builds can have one id. */
const RANDOM_ID = /^(?=.*[A-Z])(?=.*[a-z])[\w-]{21}$/;
const HASHED_PAGES_MAX = 1000;
/** Lists the routes that this machine has rendered again. The next build removes it. */
const REPLACED_FILE = 'ringshard-replaced';
/** Newer versions put the source route before a page's path. */
const KEY_SCOPE = /^\/route-cache\/\w+\/\w+\/\$/;

export function routeOf(key: string): string {
  return key.replace(KEY_SCOPE, '').replace(/^\/index(?=\/|$)/, '') || '/';
}

function filesIn(folder: string): string[] {
  if (!existsSync(folder) || folder.endsWith('.segments')) return [];
  // On some volumes, macOS keeps a file's attributes in a second one, `._NAME`.
  return readdirSync(folder, { withFileTypes: true })
    .filter(({ name }) => !name.startsWith('._'))
    .flatMap((entry) => (entry.isDirectory() ? filesIn(join(folder, entry.name)) : join(folder, entry.name)));
}

export class Build implements BuildFacts {
  readonly id: string;
  readonly time: number;
  readonly #folder: string;
  readonly #routes: Map<string, Route>;
  readonly #notFound: ReadonlySet<string>;
  readonly #revalidationSecret: unknown;
  readonly #files: NextCacheHandler | undefined;
  readonly #lifetimes: Map<string, CacheControl> | undefined;
  /** By their source routes. */
  readonly #shells = new Map<string, string[]>();
  readonly #resumedTags = new Map<string, readonly string[]>();
  #tags: ReadonlySet<string> | undefined;

  /** The development server has none. */
  static of(context: HandlerContext): Build | undefined {
    const { serverDistDir, dev } = context;
    const exists = !dev && serverDistDir !== undefined && existsSync(join(serverDistDir, '../BUILD_ID'));
    return exists ? new Build(join(serverDistDir, '..'), context) : undefined;
  }

  private constructor(folder: string, context: HandlerContext) {
    this.#folder = folder;
    this.id = this.#identify();
    this.time = statSync(join(folder, 'BUILD_ID')).mtimeMs;
    const manifest = JSON.parse(this.#text('prerender-manifest.json') || '{}');
    this.#routes = new Map(Object.entries({ ...manifest.dynamicRoutes, ...manifest.routes }));
    for (const [route, { fallback, fallbackSourceRoute: source = route }] of this.#routes)
      if (typeof fallback === 'string') this.#shells.getOrInsert(source, []).push(route);
    this.#notFound = new Set(manifest.notFoundRoutes);
    const preview = manifest.preview ?? JSON.parse(this.#text('server/preview-props.json') || '{}');
    this.#revalidationSecret = preview.previewModeId;
    if (context.fs === undefined) return;
    this.#files = builtInCacheHandler({ ...context, flushToDisk: false });
    this.#lifetimes = builtInLifetimes(folder);
  }

  has(route: string): boolean {
    return this.#routes.has(route) || this.#notFound.has(route);
  }

  /** Whether the request comes from `res.revalidate()`. */
  isRevalidation(headers: HandlerContext['_requestHeaders']): boolean {
    return this.#revalidationSecret !== undefined && headers?.['x-prerender-revalidate'] === this.#revalidationSecret;
  }

  /** Whether Next.js may answer a miss with 404: the build has found no page, or there is `dynamicParams = false`. */
  needsEntry(route: string, kind: string | undefined): boolean {
    const source = this.#routes.get(this.#routes.get(route)?.srcRoute ?? '');
    return this.#notFound.has(route) || (kind === 'APP_PAGE' && source?.fallback === false);
  }

  /** The shells with which Next.js may answer while the page is missing. */
  shellsOf(route: string): string[] {
    const shells = this.#shells.get(this.#routes.get(route)?.srcRoute ?? '') ?? [];
    return shells.filter((shell) => `${route}/`.startsWith(shell.slice(0, shell.indexOf('['))));
  }

  tagsOfPage(route: string, { value }: Hit): string[] {
    const resumed = this.#resumedTags.get(route) ?? resumedTagsOf(value);
    this.#resumedTags.set(route, resumed);
    return [pageTag(route), ...tagsOf(value), ...resumed];
  }

  async page(key: string, context: GetContext): Promise<Hit | undefined> {
    const route = routeOf(key);
    const hit: Hit | null | undefined =
      context.kind === 'PAGES' && this.#notFound.has(route)
        ? { value: null, lastModified: this.time }
        : await this.#files?.get(key, context);
    if (!hit) return undefined;
    const listed = this.#routes.get(route) ?? {};
    this.#routes.set(route, listed);
    const revalidate = listed.initialRevalidateSeconds ?? listed.fallbackRevalidate;
    const expire = listed.initialExpireSeconds ?? listed.fallbackExpire;
    return {
      ...hit,
      cacheControl: hit.cacheControl ?? (revalidate === undefined ? undefined : { revalidate, expire }),
    };
  }

  /** Tells Next.js the lifetime of the page that it is about to get. */
  announce(key: string, cacheControl: CacheControl): void {
    this.#lifetimes?.set(KEY_SCOPE.test(key) ? key : key.replace(/(\/index)?\/?$/, '') || '/', cacheControl);
  }

  async allTags(): Promise<ReadonlySet<string>> {
    if (this.#tags !== undefined) return this.#tags;
    const tags = new Set([...this.#routes.keys(), ...this.#notFound].map(pageTag));
    for (const file of filesIn(join(this.#folder, 'server'))) {
      if (!file.endsWith('.meta')) continue;
      const meta = JSON.parse(await readFile(file, 'utf8'));
      for (const tag of [...tagsOf(meta), ...resumedTagsOf(meta)]) tags.add(tag);
    }
    this.#tags = tags;
    return tags;
  }

  replacedRoutes(): string[] {
    return this.#text(REPLACED_FILE).split('\n').slice(0, -1);
  }

  /** For a restart of the server and all processes at once. The disk may be read-only. */
  noteReplaced(route: string): Promise<void> {
    return appendFile(join(this.#folder, REPLACED_FILE), `${route}\n`).catch(() => {});
  }

  #text(name: string): string {
    const path = join(this.#folder, name);
    return existsSync(path) ? readFileSync(path, 'utf8') : '';
  }

  #identify(): string {
    const id = this.#text('BUILD_ID').trim();
    const { config } = JSON.parse(this.#text('required-server-files.json') || '{}');
    const hash = createHash('sha256').update(`${id} ${process.env.NEXT_DEPLOYMENT_ID || config?.deploymentId}`);
    if (!RANDOM_ID.test(id)) {
      const files = filesIn(join(this.#folder, 'server')).sort();
      const pages = files.filter((file) => /\.(html|body)$/.test(file)).slice(0, HASHED_PAGES_MAX);
      for (const file of [...files.filter((file) => file.endsWith('.js')), ...pages]) hash.update(readFileSync(file));
    }
    return hash.digest('base64url').slice(0, 16);
  }
}
