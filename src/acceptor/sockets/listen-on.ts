/** Binds any kind of listener to the addresses of a `bind` option. */

import { type Config, listenAddresses } from '../../config/index.js';
import type { Address } from '../lifecycle.js';

/** Listens on one address; resolves to the port. With port 0 the system chooses one. */
export type Listen = (host: string, port: number) => Promise<number>;

/** Listens on all addresses. With port 0, the port chosen for the first address is used for the others. */
export async function listenOn(listen: Listen, bind: Config['bind'], port: number): Promise<readonly Address[]> {
  const addresses: Address[] = [];
  let given = port;
  for (const { host, optional } of listenAddresses(bind)) {
    try {
      given = await listen(host, given);
      addresses.push({ host, port: given });
    } catch (error) {
      if (!optional || !isMissingAddress(error)) throw error;
    }
  }
  return addresses;
}

/** Whether the port is in use or privileged. */
export function isTaken(error: unknown): boolean {
  const { code } = error as NodeJS.ErrnoException;
  return code === 'EADDRINUSE' || code === 'EACCES';
}

/** An address that this machine does not have, such as ::1 where IPv6 is off. */
function isMissingAddress(error: unknown): boolean {
  const { code } = error as NodeJS.ErrnoException;
  return code === 'EADDRNOTAVAIL' || code === 'EAFNOSUPPORT' || code === 'ENOTFOUND';
}
