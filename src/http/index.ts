/**
 * The HTTP service: REST, pub/sub, metrics, health checks and the dashboard. It reaches the data as an in-process
 * client of the acceptor. Requests enter in service.ts.
 */
import type { HttpParts } from './context.js';
import { HttpService } from './service.js';

export type { HttpService } from './service.js';

/** Starts the service. With `http-port auto`, an unavailable default port is only a warning. */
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
