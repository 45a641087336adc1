/** Lets an embedded server keep the default ports of HTTP and memcached, which other programs may occupy. */
import { Server } from 'node:net';
import { onTestFinished, vi } from 'vitest';

const DEFAULT_PORTS: readonly unknown[] = [8080, 11_211];

/** For the rest of the test, listening on a default port takes a free one. Returns the default ports that were asked for. */
export function moveDefaultPorts(): readonly number[] {
  const asked: number[] = [];
  const { listen } = Server.prototype;
  const spy = vi.spyOn(Server.prototype, 'listen').mockImplementation(function (this: Server, where, ...rest) {
    const isDefault = DEFAULT_PORTS.includes(where?.port);
    if (isDefault) asked.push(where.port);
    return listen.call(this, isDefault ? { ...where, port: 0 } : where, ...rest);
  });
  onTestFinished(() => spy.mockRestore());
  return asked;
}
