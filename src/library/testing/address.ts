/** The address of a Redis server, in the forms that clients take and in one that can be compared. */

export interface AddressOptions {
  readonly host?: string | undefined;
  readonly port?: number | string | undefined;
  readonly path?: string | null | undefined;
}

/** A URL, `host:port`, a port, the path of a Unix socket, or their parts. */
export type AnyAddress = AddressOptions | string | number;

export interface Address {
  readonly host: string;
  readonly port: number;
}

export const LOCALHOST = '127.0.0.1';
const LOOPBACK: ReadonlySet<string> = new Set(['localhost', '::1', '::', '0.0.0.0', '']);
const REDIS_PORT = 6379;
const HTTP_PORTS: Readonly<Record<string, number>> = { 'http:': 80, 'https:': 443 };

/** A Unix socket's path counts as a host. */
export function addressOf(given: AnyAddress = {}): Address {
  if (typeof given === 'number' || (typeof given === 'string' && /^\d+$/.test(given)))
    return addressOf({ port: given });
  if (typeof given === 'string') {
    if (given.startsWith('/')) return addressOf({ path: given });
    const { protocol, hostname, port, pathname } = new URL(given.includes('://') ? given : `redis://${given}`);
    return addressOf(
      protocol === 'unix:' ? { path: pathname } : { host: hostname, port: port || HTTP_PORTS[protocol] },
    );
  }
  const host =
    given.path ||
    String(given.host ?? '')
      .toLowerCase()
      .replace(/^\[|\]$/g, '');
  return { host: LOOPBACK.has(host) ? LOCALHOST : host, port: Number(given.port) || REDIS_PORT };
}

export const textOf = ({ host, port }: Address): string => (host.startsWith('/') ? host : `${host}:${port}`);
