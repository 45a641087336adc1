/** The Next.js handlers under eviction, restarts and a failing server. Needs `npm run frameworks`. */
import { describe, expect, it } from 'vitest';
import { HAS_FRAMEWORKS } from '../support/frameworks.js';
import { Random } from '../support/random.js';
import { SEED } from '../support/seed.js';
import { type Item, PLAIN, SHELL, Site, type SiteProcess, TAGGED } from './next-site.js';

const JOURNAL = 'next:journal';
/** The commands that the handlers need, of those that the manual lists. */
const RULES = '+xadd +xrange +time +exists +unlink +cache.get +cache.set +cache.lease +cache.release +cache.invalidate';
const KINDS = ['page', 'fetch', 'use'] as const;
const itemOf = (kind: Item['kind'], ...tags: string[]): Item => ({ kind, key: `/${tags.length}${tags[0]}`, tags });
const numbered = (count: number) => Array.from({ length: count }, (_, i) => `tag-${i}`);

async function twoProcesses(rules?: string): Promise<[Site, SiteProcess, SiteProcess]> {
  return startTwo(await Site.open(rules));
}

async function startTwo(site: Site): Promise<[Site, SiteProcess, SiteProcess]> {
  const [a, b] = [site.start(), site.start()];
  await Promise.all([a.beat(), b.beat()]);
  return [site, a, b];
}

/** A journal that is older than a build has all revalidations of the build's pages. */
async function twoProcessesAfterJournal(): Promise<[Site, SiteProcess, SiteProcess]> {
  const site = await Site.open();
  await site.call('XADD', JOURNAL, `${2 ** 52}-0`, 'nonce', JSON.stringify({ revalidations: [], time: 0 }));
  return startTwo(site);
}

/** A value is the number of the step in which its load began. */
class Model {
  static readonly ITEMS = [PLAIN, TAGGED, ...KINDS.flatMap((kind) => [itemOf(kind, 'a'), itemOf(kind, 'b', 'c')])];
  static readonly PATHS = ['_N_T_/', '_N_T_/plain', '_N_T_/tagged'];
  readonly seen = { fresh: 0, stale: 0 };
  readonly #expired = new Map<string, number>();
  readonly #revalidated = new Map<string, number>();
  readonly #loads: (() => Promise<void>)[] = [];
  readonly #site: Site;
  readonly #random: Random;
  readonly #processes: SiteProcess[];
  #step = 0;

  constructor(site: Site, random: Random) {
    [this.#site, this.#random] = [site, random];
    this.#processes = [site.start(), site.start(), site.start()];
  }

  act(): Promise<unknown> {
    const [process, draw] = [this.#random.pick(this.#processes), this.#random.below(100)];
    this.#step++;
    if (draw < 52) return this.#read(process);
    if (draw < 92) return this.#loads.splice(this.#random.below(this.#loads.length), 1)[0]?.() ?? this.#read(process);
    return this.#revalidate(process);
  }

  async harm(): Promise<void> {
    const [site, random] = [this.#site, this.#random];
    const [{ key }, index] = [random.pick(Model.ITEMS), random.below(3)];
    const harms = [
      () => site.call('DELMATCH', `*${key}`),
      () => site.call('DEL', JOURNAL),
      () => site.restartServer(),
      async () => {
        await this.#beat();
        this.#processes.splice(index, 1, site.start())[0]?.stop();
      },
    ];
    await random.pick(harms)();
    await this.#beat();
  }

  /** Only the build's pages depend on it. */
  async #beat(): Promise<void> {
    for (const process of [...this.#processes, ...this.#processes]) await process.beat();
  }

  async #read(process: SiteProcess): Promise<void> {
    const [item, path] = [this.#random.pick(Model.ITEMS), this.#random.pick(Model.PATHS)];
    const tags = item.kind === 'page' ? item.tags : [...item.tags, path];
    const latest = (steps: Map<string, number>) => Math.max(...tags.map((tag) => steps.get(tag) ?? 0));
    const [expired, revalidated] = [latest(this.#expired), latest(this.#revalidated)];
    const { text, isStale, store } = await process.read(item, path);
    const step = this.#step;
    if (text === undefined || isStale) this.#loads.push(() => store(`${step}`));
    if (text === undefined) return;
    this.seen[isStale ? 'stale' : 'fresh']++;
    expect(Number(text), `step ${step}: ${item.kind} ${item.key}`).toBeGreaterThanOrEqual(
      isStale ? expired : revalidated,
    );
  }

  async #revalidate(process: SiteProcess): Promise<void> {
    const [tag, isStale, step] = [
      this.#random.pick(['a', 'b', 'c', ...Model.PATHS]),
      this.#random.chance(0.5),
      this.#step,
    ];
    await process.revalidate([tag], isStale ? {} : undefined);
    for (const steps of isStale ? [this.#revalidated] : [this.#revalidated, this.#expired])
      steps.set(tag, Math.max(step, steps.get(tag) ?? 0));
  }
}

describe.skipIf(!HAS_FRAMEWORKS)('the handlers of Next.js', () => {
  it.each(['+@all', '+@all', '+@all', RULES, RULES].map((rules, i) => [SEED * 5 + i, rules] as const))(
    'serve nothing from before a revalidation, seed %i, with %s',
    async (seed, rules) => {
      const model = new Model(await Site.open(rules), new Random(seed));
      for (let round = 1; round <= 400; round++) {
        await Promise.all([model.act(), model.act(), model.act()]);
        if (round % 25 === 0) await model.harm();
      }
      expect(model.seen.fresh).toBeGreaterThan(50);
      expect(model.seen.stale).toBeGreaterThan(0);
    },
  );

  it.each(['xrange', 'time'])('serve no entry, and say why, for a user without %s', async (command) => {
    const [site, a] = await twoProcesses(`${RULES} +get +set`);
    const item = itemOf('fetch', 'b');
    await a.put(item, '1');
    expect([await a.see(item), a.errors]).toEqual(['1', []]);
    await site.call('ACL', 'SETUSER', 'app', `-${command}`);
    expect(await a.see(item)).toBe('miss');
    expect(a.errors.join()).toMatch(new RegExp(`NOPERM .*'${command}'`));
  });

  it.each(['read', 'revalidation'])('take a journal in a string for a lost one, at a %s', async (first) => {
    const [site, a, b] = await twoProcesses(RULES);
    const item = itemOf('fetch', 'b');
    await a.put(item, '1');
    const rows = await site.call('XRANGE', JOURNAL, '-', '+');
    await site.call('SET', JOURNAL, JSON.stringify(rows));
    if (first === 'revalidation') await a.revalidate(['other']);
    expect([await b.see(item), await site.call('TYPE', JOURNAL)]).toEqual(['miss', 'stream']);
    await a.beat();
    await a.put(item, '2');
    expect([await b.see(item), a.errors, b.errors]).toEqual(['2', [], []]);
  });

  describe.each(KINDS)('with a %s entry', (kind) => {
    const item = itemOf(kind, 'b');

    it("serve it stale until the profile's time is over on the server", async () => {
      const [site, a, b] = await twoProcesses();
      site.server.clock.advance('100h');
      await a.put(item, '1');
      await a.revalidate(['other']);
      expect(await b.see(item)).toBe('1');
      await a.revalidate(['b'], { expire: 3600 });
      expect(await b.see(item)).toBe('stale 1');
      site.server.clock.advance('2h');
      expect([await b.see(item), await a.see(item)]).toEqual(['miss', 'miss']);
      await a.revalidate(['b'], { expire: 3600 });
      expect(await b.see(item)).toBe('miss');
    });

    it('take more and longer tags than the server does', async () => {
      const [, a, b] = await twoProcesses();
      const large = itemOf(kind, ...numbered(300), 'x'.repeat(2000));
      for (const tag of large.tags.slice(-2)) {
        await a.put(large, '1');
        expect(await b.see(large)).toBe('1');
        await a.revalidate([tag]);
        expect([await b.see(large), a.errors]).toEqual(['miss', []]);
      }
    });

    it.each([
      ['down', () => 'connect ECONNREFUSED'],
      ['read-only', (command: string) => (/^(XRANGE|TIME|CACHE.GET)$/.test(command) ? undefined : 'READONLY no')],
    ])('report and repeat a revalidation while the server is %s', async (_, fault) => {
      const [, a, b] = await twoProcesses();
      const other = itemOf(kind, 'c');
      await Promise.all([a.put(item, '1'), a.put(other, '1')]);
      a.fault = fault;
      await a.revalidate(['b']);
      expect([await a.see(item), await a.see(PLAIN), await a.see(TAGGED)]).toEqual(['miss', '0', 'stale 0']);
      expect(a.errors.join()).toContain('the revalidation of b has failed');
      a.fault = () => undefined;
      await expect.poll(() => b.see(item)).toBe('miss');
      expect(await b.see(other)).toBe('1');
    });
  });

  it('revalidate data by a tag that only its reader names', async () => {
    const [, a, b] = await twoProcesses();
    const item = itemOf('fetch', 'b');
    await a.put(item, '1');
    await a.revalidate(['c']);
    expect([await b.see(item), await b.see({ ...item, tags: ['b', 'c'] })]).toEqual(['1', 'miss']);
  });

  it("tell a request's loads before a revalidation from its hits", async () => {
    const [, a] = await twoProcesses();
    const item = itemOf('fetch', 'b');
    const readTwice = async (request = a.request()) => {
      const first = await a.read(item, undefined, request);
      await a.revalidate(['b']);
      await (await a.read(item, undefined, request)).store('new');
      if (first.text === undefined) await first.store('old');
      return a.see(item);
    };
    expect(await readTwice()).toBe('miss');
    await a.put(item, 'old');
    expect(await readTwice()).toBe('new');
  });

  it('revalidate a path on a full server', async () => {
    const [site, a, b] = await twoProcesses();
    const item = itemOf('fetch', 'b');
    await a.put(item, '1');
    await site.call('SET', 'ballast', 'x'.repeat(30 << 20));
    await site.call('CONFIG', 'SET', 'maxmemory-policy', 'noeviction', 'maxmemory', '16mb');
    await expect.poll(() => site.call('SET', `{${JOURNAL}}`, '').catch(String)).toMatch(/OOM/);
    expect(await b.see(item)).toBe('1');
    await a.revalidate(['_N_T_/']);
    expect([await b.see(item), await b.see(PLAIN)]).toEqual(['miss', '0']);
    expect(a.errors.join()).toMatch(/OOM.*has failed/);
  });

  it('expire everything after more failed revalidations than they keep', async () => {
    const [, a, b] = await twoProcesses();
    const item = itemOf('fetch', 'b');
    await a.put(item, '1');
    a.fault = () => 'connect ECONNREFUSED';
    await a.revalidate([...numbered(10_000), 'b']);
    a.fault = () => undefined;
    await expect.poll(() => b.see(item)).toBe('miss');
  });

  it('notice that the server has gone back to before a revalidation', async () => {
    const [site, a, b] = await twoProcesses();
    const item = itemOf('fetch', 'b');
    await a.put(item, '1');
    await site.call('COPY', JOURNAL, 'saved');
    await a.revalidate(['_N_T_/']);
    await site.call('RENAME', 'saved', JOURNAL);
    await b.revalidate(['other']);
    expect([await a.see(item), await b.see(item)]).toEqual(['miss', 'miss']);
  });

  it('share data between builds with one id, but neither pages nor their earlier revalidations', async () => {
    const [site, a] = await twoProcesses();
    const items = [itemOf('page', 'b'), itemOf('fetch', 'b'), PLAIN];
    await a.revalidate(PLAIN.tags);
    for (const item of items) await a.put(item, '1');
    const textsOf = (process: SiteProcess) => Promise.all(items.map(async (item) => (await process.read(item)).text));
    expect(await textsOf(site.start('one'))).toEqual(['1', '1', '1']);
    expect(await textsOf(site.start('two'))).toEqual([undefined, '1', '0']);
  });

  it("keep the build's pages through a restart of the server, but not after their successors", async () => {
    const [site, a, b] = await twoProcessesAfterJournal();
    expect([await b.see(PLAIN), await b.see(TAGGED)]).toEqual(['0', '0']);
    await site.restartServer();
    expect([await b.see(PLAIN), await b.see(TAGGED)]).toEqual(['0', 'stale 0']);
    await a.put(PLAIN, '1');
    await site.call('DELMATCH', 'next:page:*');
    expect(await b.see(PLAIN)).toBe('miss');
  });

  it("doubt the build's tagged pages if the journal is lost together with all who have read it", async () => {
    const [site, a, b] = await twoProcessesAfterJournal();
    await a.revalidate(['a']);
    for (const process of [a, b]) process.stop();
    await site.restartServer();
    const later = site.start();
    site.server.clock.advance('1s');
    expect([await later.see(PLAIN), await later.see(TAGGED)]).toEqual(['0', 'stale 0']);
  });

  it.each(['fetched', 'used-16.1', 'used-16.5', '_N_T_/tagged'])(
    "drop the build's shell with its data: %s",
    async (tag) => {
      const [, a, b] = await twoProcessesAfterJournal();
      await a.revalidate(PLAIN.tags);
      expect([await b.see(PLAIN), await b.see(TAGGED), await b.see(SHELL)]).toEqual(['miss', '0', '0']);
      await a.revalidate([tag]);
      // Next.js asks for a page before its shell.
      await b.see(TAGGED);
      expect(await b.see(SHELL)).toBe('miss');
      await b.put(SHELL, '1');
      expect(await a.see(SHELL)).toBe('1');
    },
  );

  it('bound the journal, and still tell a new process of an outdated page', async () => {
    const site = await Site.open();
    const [a, item] = [site.start(), itemOf('fetch', 'b')];
    await a.put(item, '1');
    await a.revalidate(PLAIN.tags);
    for (const tag of numbered(11_000)) await a.request().revalidateTag(tag);
    expect(await site.call('XLEN', JOURNAL)).toBeLessThan(10_500);
    const b = site.start();
    expect([await b.see(PLAIN), await b.see(item, '_N_T_/plain'), await a.see(item)]).toEqual(['miss', 'miss', '1']);
  });
});
