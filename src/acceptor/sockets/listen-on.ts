/** Listening on the addresses that an option names, whatever it is that listens. */

import { type Config, listenAddresses } from '../../config/index.js';
import type { Address } from '../lifecycle.js';

/** Listens on one address; resolves to the port. With port 0 the system chooses one. */
export type Listen = (host: string, port: number) => Promise<number>;

/** Listens on all of them. With port 0 the system chooses one for the first address, and the others get the same. */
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

/** A port that somebody else has, or that only others may have. */
export function isTaken(error: unknown): boolean {
  const { code } = error as NodeJS.ErrnoException;
  return code === 'EADDRINUSE' || code === 'EACCES';
}

/** An address that this machine does not have, such as ::1 where IPv6 is off. */
function isMissingAddress(error: unknown): boolean {
  const { code } = error as NodeJS.ErrnoException;
  return code === 'EADDRNOTAVAIL' || code === 'EAFNOSUPPORT' || code === 'ENOTFOUND';
}
