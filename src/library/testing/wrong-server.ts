/** Says so if a test controls the set-up module's `server`, while its clients have other servers. */

import type { Hosted } from './hosted.js';
import { sayOnce } from './redirect.js';

const FAULT_ENDS: ReadonlySet<string> = new Set(['faults.up', 'faults.clear']);

export class WrongServer {
  /** The last fault that the running test has set. */
  #fault: string | undefined;
  /** The file's first use of the clock or the data. */
  #control: string | undefined;
  /** The connections that had come and gone when the test began. */
  #departed = 0;
  #attempts = 0;

  /** `method` is such as `faults.down` or `restore`. */
  used(method: string): void {
    if (method.startsWith('faults.')) this.#fault = FAULT_ENDS.has(method) ? this.#fault : method;
    else if (/^(clock\.(?!now)|client$|snapshot$|restore$)/.test(method)) this.#control ??= method;
  }

  /** Call between tests. `others` are the other servers that have had clients, by their addresses. */
  checkTest({ server, attempts }: Hosted, others: ReadonlyMap<string, Hosted>): void {
    if (server === undefined || server.isClosed) return;
    // A server that is down does not learn of the sockets that it refuses, such as those of a child process.
    const isCertain = this.#fault !== 'faults.down' || others.size !== 0;
    const hadClient = server.arrivals !== this.#departed || attempts !== this.#attempts;
    if (this.#fault !== undefined && !hadClient && isCertain) sayOnce(lineOf(this.#fault, [...others.keys()]));
    this.#fault = undefined;
    this.#attempts = attempts;
    this.#departed = server.arrivals - [...server.parts.clients].filter(({ isExternal }) => isExternal).length;
  }

  /** A test that has asked for another server knows that there are several. */
  checkFile({ server }: Hosted, others: ReadonlyMap<string, Hosted>): void {
    const unnamed = [...others].filter(([, { isHandedOut }]) => !isHandedOut).map(([address]) => address);
    if (this.#control !== undefined && server?.arrivals === 0 && unnamed.length !== 0)
      sayOnce(lineOf(this.#control, unnamed));
    this.#control = undefined;
  }
}

function lineOf(method: string, addresses: readonly string[]): string {
  const problem = `server.${method}() concerned no client, because none was connected to \`server\` (REDIS_URL).`;
  if (addresses.length === 0) return problem;
  return `${problem} For the clients of ${addresses.join(' and ')}, use await dropInServer('${addresses[0]}').`;
}
