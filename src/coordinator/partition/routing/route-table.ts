/** The framer's table of routes (engine/layout/routes.ts), and where the keys of a request are. */

import { type AcceptorRequest, ARGS_AT_ONCE } from '../../../acceptor/turn/acceptor-requests.js';
import { slotOf } from '../../../base/slots.js';
import { monotonic } from '../../../base/system/clocks.js';
import { eachKey } from '../../../config/commands/find-keys.js';
import { runsScript } from '../../../config/commands/queueing.js';
import type { Command } from '../../../config/commands/table.js';
import { FRAME_ARGC } from '../../../engine/layout/batch.js';
import { ROUTE_ELSEWHERE, ROUTE_HERE } from '../../../engine/layout/bins.js';
import {
  DATABASE_LOCKS,
  LOCK_EXCLUSIVE,
  LOCK_FREE,
  PLACE_AWAY,
  PLACE_CROSS,
  PLACE_KEYED,
  PLACE_REACHING,
  PLACE_ROUTE_SHIFT,
  PLACE_SCATTERED,
  PLACE_SLOT,
  ROUTES_BINS,
  ROUTES_BUNDLE,
  ROUTES_DIVIDED,
  ROUTES_LOCKS,
  ROUTES_NEAR,
  ROUTES_RECORDS,
  ROUTES_SCRIPTS,
  ROUTES_SIZE,
  ROUTES_WRITTEN_AT,
} from '../../../engine/layout/routes.js';
import type { Engine } from '../../../shards/wasm/engine.js';
import { binOf, type ClusterMap, type GroupId, soleOwnerOf } from '../protocol/map.js';
import type { GroupState } from '../protocol/state.js';
import { MAY_REACH } from './refusals.js';

export type Request = Pick<AcceptorRequest, 'args' | 'frame'>;

export const routeOf = (place: number): number => place >>> PLACE_ROUTE_SHIFT;

/** Whether a command is routed by its keys. Shard channels have slots too, but belong to no group. */
export const hasKeys = ({ keys }: Command): boolean => keys.length !== 0 && keys[0]?.access !== 'not_key';

/** These name no key, and are routed to the owners of all bins. */
export const isInvalidation = ({ name }: Pick<Command, 'name'>): boolean =>
  name === 'cache.invalidate' || name === 'cache.stale';

export class RouteTable {
  readonly #engine: Engine;
  /** The block in the acceptor's memory; 0 until the cluster is partitioned. */
  address = 0;
  /** Some keys are not served here, or are about to leave. */
  isDivided = false;
  /** The keys are in several groups, or are about to be. Otherwise requests may mix them freely. */
  hasSlotRules = false;
  #routes = Buffer.alloc(0);
  #used = new Set<number>();
  /** The group that each route number stands for. */
  #owners: GroupId[] = [];
  /** The table at ROUTES_SCRIPTS may have entries. */
  #hasScripts = true;

  constructor(engine: Engine) {
    this.#engine = engine;
  }

  /** Returns false if no route has changed. `near` are the groups that this node's guests lead. */
  update({ id: own, outgoing }: GroupState, map: ClusterMap, routes: Uint8Array, near: readonly GroupId[]): boolean {
    const { exports } = this.#engine;
    this.address ||= this.#allocate();
    const owners = [own, own, ...new Set(map.claims.map(({ owner }) => owner))];
    const numbered = Buffer.from(
      map.claims.map(({ owner }, bin) =>
        routes[bin] === ROUTE_ELSEWHERE ? owners.indexOf(owner, ROUTE_ELSEWHERE) : (routes[bin] as number),
      ),
    );
    const hasSlotRules = outgoing !== undefined || soleOwnerOf(map) === undefined;
    const hasChanged =
      !numbered.equals(this.#routes) || owners.join() !== this.#owners.join() || hasSlotRules !== this.hasSlotRules;
    this.#routes = numbered;
    this.#used = new Set(numbered);
    this.#owners = owners;
    this.hasSlotRules = hasSlotRules;
    this.isDivided = hasSlotRules || numbered.some((route) => route !== ROUTE_HERE);
    this.#engine.bytes.set(numbered, this.address + ROUTES_BINS);
    this.#engine.bytes[this.address + ROUTES_DIVIDED] = Number(this.isDivided);
    this.forgetScripts();
    this.#markNear(near.map((group) => owners.indexOf(group)));
    // Holders may have had the slots that have just arrived.
    if (hasChanged) this.markAllWritten();
    exports.setRoutes(this.address);
    return hasChanged;
  }

  #allocate(): number {
    const address = this.#engine.exports.takeRoom(ROUTES_SIZE) >>> 0;
    if (address === 0) throw new Error('no memory for the routes');
    this.#engine.bytes.fill(0, address, address + ROUTES_RECORDS);
    this.#engine.bytes.fill(LOCK_FREE, address + ROUTES_LOCKS, address + ROUTES_WRITTEN_AT);
    return address;
  }

  /** Tells the framer the mode of these slot locks (LOCK_...). */
  markLocks(locks: readonly number[], mode: number): void {
    const { bytes, unsigned } = this.#engine;
    const now = monotonic() >>> 0;
    for (const lock of locks) {
      const at = this.address + ROUTES_LOCKS + lock;
      if (bytes[at] === LOCK_EXCLUSIVE && lock < DATABASE_LOCKS)
        unsigned[((this.address + ROUTES_WRITTEN_AT) >>> 2) + lock] = now;
      bytes[at] = mode;
    }
  }

  /** Tells the framer that holders may have written any slot until now. */
  markAllWritten(): void {
    const start = (this.address + ROUTES_WRITTEN_AT) >>> 2;
    this.#engine.unsigned.fill(monotonic(), start, start + DATABASE_LOCKS);
  }

  /** Lets the framer forward a script to this group, until `forgetScripts`. `name` is its digest or a short source. */
  enterScript({ id }: Command, name: Uint8Array, group: GroupId, dialect: number, traits: number): void {
    const route = this.#owners.indexOf(group, ROUTE_ELSEWHERE);
    if (route < 0 || !this.isDivided) return;
    this.#hasScripts = true;
    this.#engine.bytes.set(name, this.address + ROUTES_BUNDLE);
    // Its runs in this group then need not wait for those in that one, unless it pushes.
    for (const one of [route, ROUTE_HERE]) this.#engine.exports.enterScript(id, one, dialect, name.length, traits);
  }

  forgetScripts(): void {
    if (!this.#hasScripts || this.address === 0) return;
    this.#hasScripts = false;
    this.#engine.bytes.fill(0, this.address + ROUTES_SCRIPTS, this.address + ROUTES_SIZE);
  }

  #markNear(routes: readonly number[]): void {
    const bits = this.#engine.bytes.subarray(this.address + ROUTES_NEAR, this.address + ROUTES_RECORDS).fill(0);
    for (const route of routes) bits[route >> 3] = (bits[route >> 3] as number) | (1 << (route & 7));
  }

  /** For a node that is no longer in a partitioned cluster. */
  clear(): void {
    this.isDivided = false;
    this.hasSlotRules = false;
    this.#engine.exports.setRoutes(0);
  }

  /** Whether any bin has this route. */
  has(route: number): boolean {
    return this.#used.has(route);
  }

  ownerOf(route: number): GroupId {
    return this.#owners[route] as GroupId;
  }

  /** ROUTE_HERE, ROUTE_WAIT, or a higher number that stands for another group until the next update. */
  routeOfBin(bin: number): number {
    return this.isDivided ? (this.#routes[bin] as number) : ROUTE_HERE;
  }

  routeOfSlot(database: number, slot: number): number {
    return this.routeOfBin(binOf(database, slot));
  }

  routeOfKey(database: number, key: Uint8Array): number {
    return this.routeOfSlot(database, database === 0 ? slotOf(key) : 0);
  }

  /** Whether a request is so long that it must be decoded in slices, and may have to be sent on. */
  isLongAndAway({ frame }: Request, database: number): boolean {
    const { unsigned, exports } = this.#engine;
    if (frame === undefined || (unsigned[(frame + FRAME_ARGC) >>> 2] as number) <= ARGS_AT_ONCE) return false;
    return (exports.locateFrame(frame, database) & PLACE_AWAY) !== 0;
  }

  /** Whether a place has several slots, and that is not allowed. */
  isCross(place: number): boolean {
    return this.hasSlotRules && (place & PLACE_CROSS) !== 0;
  }

  /** PLACE_..., as from `locateFrame` in engine/wire/owners.ts. */
  locate(command: Command, request: Request, database: number): number {
    if (!this.isDivided || !hasKeys(command)) return 0;
    const { frame } = request;
    const place =
      frame === undefined
        ? this.#locateArguments(command, request, database)
        : this.#engine.exports.locateFrame(frame, database);
    // While one group has all keys, a script need not declare them.
    return place === 0 && !this.hasSlotRules && runsScript(command) ? this.#placeOf(database, 0) : place;
  }

  #placeOf(database: number, slot: number): number {
    const route = this.routeOfSlot(database, slot);
    return slot | PLACE_KEYED | (route << PLACE_ROUTE_SHIFT) | (route === ROUTE_HERE ? 0 : PLACE_AWAY);
  }

  #locateArguments(command: Command, { args }: Request, database: number): number {
    let place = 0;
    for (const { key } of eachKey(command, args)) {
      place = joinPlaces(place, this.#placeOf(database, database === 0 ? slotOf(key) : 0));
      if ((place & PLACE_SCATTERED) !== 0) break;
    }
    return MAY_REACH.includes(command.name) ? place | PLACE_REACHING : place;
  }
}

/** The place of the keys of both. */
export function joinPlaces(first: number, second: number): number {
  if (first === 0 || second === 0) return first | second;
  const flags = second & (PLACE_CROSS | PLACE_AWAY | PLACE_SCATTERED | PLACE_REACHING);
  const isCross = ((first ^ second) & PLACE_SLOT) !== 0;
  return first | flags | (isCross ? PLACE_CROSS : 0) | (routeOf(first) === routeOf(second) ? 0 : PLACE_SCATTERED);
}
