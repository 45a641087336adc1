/** What lasts from one test file's scope to the next. It is loaded with redirect.ts, outside any sandbox. */

import { collectGarbage } from '../../shards/wasm/collect-garbage.js';
import { ownListeners } from '../embed/own-listeners.js';
import type { StartedNode } from '../embed/start-node.js';
import { type Address, LOCALHOST } from './address.js';

/** See scope.ts. */
export interface Redirection {
  readonly isRedirecting: boolean;
  readonly hasEnded: boolean;
  readonly localPorts: ReadonlyMap<string, number>;
  readonly clients: Set<WeakRef<object>>;
  allows(address: Address): boolean;
  isOpenOwnServer(address: Address): boolean;
  open(address: Address): unknown;
  end(): void;
}

const GROWTH_MAX = 2.5;

/** By the `Object.prototype` of their sandboxes. */
export const scopes: WeakMap<object, Redirection> = new WeakMap();
export let current: Redirection | undefined;
/** A set-up module's server that its file has not used. The next file takes it. */
export const spareNodes: StartedNode[] = [];
/** The smallest heap since the last forced collection. */
let leastBytes = Number.POSITIVE_INFINITY;

export function redirects(scope: Redirection, address: Address): boolean {
  if (!scope.isRedirecting || scope.allows(address)) return false;
  return scope.hasEnded || !ownListeners.has(address.host === LOCALHOST ? address.port : address.host);
}

/**
 * V8 does not count the Wasm memories of closed servers, and so lets them pile up. Collecting by growth keeps the cost
 * in proportion, also in a large heap.
 */
function freeEndedScopes(): void {
  const isDue = process.memoryUsage().heapUsed >= leastBytes * GROWTH_MAX;
  if (isDue) collectGarbage();
  const { heapUsed } = process.memoryUsage();
  if (isDue || heapUsed < leastBytes) leastBytes = heapUsed;
}

/** The first call from a sandbox ends the previous one's scope. */
export function scopeOf<Scope extends Redirection>(objectPrototype: object, create: () => Scope): Scope {
  if (!scopes.has(objectPrototype)) {
    if (current !== scopes.get(Object.prototype)) current?.end();
    freeEndedScopes();
    for (const [where, isOpen] of ownListeners) if (!isOpen()) ownListeners.delete(where);
    current = create();
    scopes.set(objectPrototype, current);
  }
  return scopes.get(objectPrototype) as Scope;
}
