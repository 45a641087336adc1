/**
 * A resident that its group has released is in no group until it has begun its own, and takes no guests until that has
 * reported. Plans wait for it.
 */
import { type ClusterMap, type GroupId, homeOf, liveGroups, residentsOf } from '../protocol/map.js';

const TRANSIT_MS = 15_000;

export class Transits {
  #map: ClusterMap | undefined;
  /** The residents that may be released. */
  #crowded: readonly string[] = [];
  /** Until when each missing one is awaited. */
  readonly #until = new Map<string, number>();

  /** Call with every map. Returns whether a node is awaited. */
  note(map: ClusterMap, now: number, hasReported: (group: GroupId) => boolean): boolean {
    if (map !== this.#map) this.#compare(map, now);
    for (const [name, until] of this.#until) {
      const home = homeOf(map, name);
      if (now >= until || (home !== undefined && hasReported(home.id))) this.#until.delete(name);
    }
    return this.#until.size !== 0;
  }

  #compare(map: ClusterMap, now: number): void {
    const homes = liveGroups(map).map((group) => ({ group, names: residentsOf(group).map(({ name }) => name) }));
    const crowded = homes.flatMap(({ group, names }) =>
      names.length > 1 ? names.filter((name) => !group.draining.includes(name)) : [],
    );
    for (const name of this.#crowded) if (!crowded.includes(name)) this.#until.set(name, now + TRANSIT_MS);
    this.#crowded = crowded;
    this.#map = map;
  }
}
