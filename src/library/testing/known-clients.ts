/**
 * Finds the objects of ioredis and node-redis as they are made. A client that pauses before it reconnects has no socket,
 * so only its object tells that it will come back. It is loaded with redirect.ts, outside any sandbox.
 */
import { current } from './scopes.js';

/** The constructor of every emitter assigns it, in Node.js and in Bun. */
const FIELD = '_maxListeners';

export function watchForClients(): void {
  const { prototype } = process.getBuiltinModule('node:events').EventEmitter;
  const initial: unknown = Reflect.get(prototype, FIELD);
  Object.defineProperty(prototype, FIELD, {
    configurable: true,
    enumerable: true,
    get: () => initial,
    set(this: object, value: unknown): void {
      Reflect.defineProperty(this, FIELD, { value, configurable: true, enumerable: true, writable: true });
      if ('sendCommand' in this) current?.clients.add(new WeakRef(this));
    },
  });
}
