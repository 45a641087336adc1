/** HTTP: REST, metrics and health over the same keys. A client of the acceptor, as those over TCP are. */
import type { HttpParts } from './context.js';
import { HttpService } from './service.js';

export type { HttpService } from './service.js';

/** Starts the service. If the usual port is taken and nobody has asked for it by name, it goes on without that. */
export async function startHttp(server: HttpParts): Promise<HttpService> {
  const service = new HttpService(server);
  try {
    await service.listen();
    return service;
  } catch (error) {
    await service.stop(0);
    throw new Error(`can't serve HTTP: ${(error as Error).message}`, { cause: error });
  }
}
