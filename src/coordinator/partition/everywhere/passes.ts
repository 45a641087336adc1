/**
 * A SCAN over all groups is a series of passes, each through all keys of one group. A bin is done once a group has owned
 * it throughout a pass. That does not fit a cursor, so the cursor has a hash of it. Any node can work out the passes of a
 * scan during which nothing moves. The others are remembered by the node that began them.
 */
import { createHash } from 'node:crypto';
import type { Claim, ClusterMap, GroupId } from '../protocol/map.js';
import { PASS_IDS } from './cursor.js';

const REMEMBERED_MAX = 256;

export interface Pass {
  readonly id: number;
  readonly group: GroupId;
  /** The group's open bins, with their epochs when the pass began. */
  readonly epochs: ReadonlyMap<number, number>;
  /** The open bins of other groups. */
  readonly rest: readonly number[];
  /** Equal for equal passes. */
  readonly text: string;
}

function passOver(open: readonly number[], { claims }: ClusterMap): Pass {
  const claimOf = (bin: number): Claim => claims[bin] as Claim;
  const group = claimOf(open[0] as number).owner;
  const own = open.filter((bin) => claimOf(bin).owner === group).map((bin) => [bin, claimOf(bin).epoch] as const);
  const rest = open.filter((bin) => claimOf(bin).owner !== group);
  const text = JSON.stringify([group, own, rest]);
  const id = createHash('sha1').update(text).digest().readUInt32LE() % PASS_IDS;
  return { id, group, epochs: new Map(own), rest, text };
}

/** The bins that are open after a pass, in rising order. `coverage` is that of its last page. */
export function openAfter({ epochs, rest }: Pass, coverage: readonly number[]): number[] {
  const moved = [...epochs].flatMap(([bin, epoch]) => (coverage[bin] === epoch ? [] : [bin]));
  return [...rest, ...moved].sort((a, b) => a - b);
}

export class Passes {
  /** By id, least recently used first. */
  readonly #remembered = new Map<number, Pass>();

  /** The next pass for some bins, given in rising order. */
  begin(open: readonly number[], map: ClusterMap): Pass {
    const pass = passOver(open, map);
    let { id } = pass;
    while ((this.#remembered.get(id)?.text ?? pass.text) !== pass.text) id = (id + 1) % PASS_IDS;
    return this.#remember({ ...pass, id });
  }

  /** Finds a pass of a scan over `bins`. */
  find(id: number, bins: readonly number[], map: ClusterMap): Pass | undefined {
    const known = this.#remembered.get(id);
    if (known !== undefined) return bins.some((bin) => known.epochs.has(bin)) ? this.#remember(known) : undefined;
    for (let open = bins; open.length !== 0;) {
      const pass = passOver(open, map);
      if (pass.id === id) return this.#remember(pass);
      open = pass.rest;
    }
    return undefined;
  }

  #remember(pass: Pass): Pass {
    this.#remembered.delete(pass.id);
    this.#remembered.set(pass.id, pass);
    const [oldest] = this.#remembered.keys();
    if (this.#remembered.size > REMEMBERED_MAX) this.#remembered.delete(oldest as number);
    return pass;
  }
}
