/** All keys behind a URL: those of a server or a ringshard cluster, or those of every master of a Redis Cluster. */
import type { ExactKey } from '../../lifecycle/snapshot/rdb/snapshot-key.js';
import type { Address } from './address.js';
import { type EvictionCheck, type EvictionOptions, watchEvictions } from './evictions.js';
import type { Target } from './fit.js';
import { Link } from './link.js';
import { isRedisClusterNode, layoutOf, mastersOf } from './redis-cluster.js';
import { type Reading, ServerSource } from './server-source.js';
import type { Requests, Source, Survey } from './source.js';

export class LiveSource implements Source {
  /** To each server that has keys. */
  readonly links: readonly Link[];
  readonly #servers: readonly ServerSource[];
  readonly #checks: readonly EvictionCheck[];

  private constructor(links: readonly Link[], only: number | undefined, checks: readonly EvictionCheck[]) {
    this.links = links;
    this.#servers = links.map((link) => new ServerSource(link, only));
    this.#checks = checks;
  }

  /** Opens the source for the duration of `use`. */
  static async use<T>(address: Address, options: EvictionOptions, use: (source: LiveSource) => Promise<T>): Promise<T> {
    const { dialer } = options;
    const masters = await Link.use(address, dialer, async (link) =>
      isRedisClusterNode(await link.info('server')) ? mastersOf(link, address) : undefined,
    );
    const links: Link[] = [];
    const checks: EvictionCheck[] = [];
    try {
      for (const server of masters?.map((master) => master.address) ?? [address]) {
        links.push(await Link.open(server, dialer));
        checks.push(await watchEvictions('source', server, options));
      }
      if (masters !== undefined) {
        const layout = await layoutOf(links, address);
        checks.push(async () => {
          if ((await layoutOf(links, address)) !== layout)
            throw new Error('slots of the Redis Cluster have moved during the copy, so keys may be missing');
        });
      }
      return await use(new LiveSource(links, address.database, checks));
    } finally {
      for (const link of links) link.close();
    }
  }

  get share(): number {
    return this.#servers.reduce((sum, { share = 0 }) => sum + share, 0) / this.#servers.length;
  }

  /** See `ServerSource.survey`. */
  async survey(checksLimits = true): Promise<Survey> {
    const surveys = await Promise.all(this.#servers.map((server) => server.survey(checksLimits)));
    const union = <T>(pick: (survey: Survey) => readonly T[]): T[] => [...new Set(surveys.flatMap(pick))];
    const unsupported: Record<string, number> = {};
    for (const [name, count] of surveys.flatMap((survey) => Object.entries(survey.unsupported)))
      unsupported[name] = (unsupported[name] ?? 0) + count;
    return {
      unsupported,
      databases: union(({ databases }) => databases),
      libraries: union(({ libraries }) => libraries),
      indexes: union(({ indexes }) => indexes),
      unlisted: union(({ unlisted }) => unlisted),
      hasForeignIndexes: surveys.some(({ hasForeignIndexes }) => hasForeignIndexes),
    };
  }

  async *requests(target: Target): AsyncGenerator<Requests> {
    for (const server of this.#servers) yield* server.requests(target);
    await this.#assertNoneMissed();
  }

  /** See `ServerSource.read`. Like `requests`, it throws at its end if keys may have been missed. */
  async *read(reading: Reading): AsyncGenerator<readonly ExactKey[]> {
    for (const server of this.#servers) yield* server.read(reading);
    await this.#assertNoneMissed();
  }

  async #assertNoneMissed(): Promise<void> {
    for (const check of this.#checks) await check();
  }
}
