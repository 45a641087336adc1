/** A resident that its group has released is in no group until it has begun its own. Plans wait for it. */
import { type ClusterMap, liveGroups, residentsOf } from '../map.js';

const TRANSIT_MS = 15_000;

export class Transits {
  #map: ClusterMap | undefined;
  /** The residents that may be released. */
  #crowded: readonly string[] = [];
  /** Until when each missing one is awaited. */
  readonly #until = new Map<string, number>();

  /** Call with every map. Returns whether a node is awaited. */
  note(map: ClusterMap, now: number): boolean {
    if (map !== this.#map) this.#compare(map, now);
    return [...this.#until.values()].some((until) => now < until);
  }

  #compare(map: ClusterMap, now: number): void {
    const homes = liveGroups(map).map((group) => ({ group, names: residentsOf(group).map(({ name }) => name) }));
    for (const name of this.#crowded) this.#until.set(name, now + TRANSIT_MS);
    for (const name of homes.flatMap(({ names }) => names)) this.#until.delete(name);
    this.#crowded = homes.flatMap(({ group, names }) =>
      names.length > 1 ? names.filter((name) => !group.draining.includes(name)) : [],
    );
    this.#map = map;
  }
}
