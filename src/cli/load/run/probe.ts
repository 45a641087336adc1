/** Resolves the server's address and checks that it is reachable, before the run. */

import { lookup } from 'node:dns/promises';
import { connectionFailure } from '../../shared/connection-failure.js';
import type { Address } from '../../shared/dialer.js';
import { Dialer } from '../../shared/dialer.js';
import type { Target } from '../plan/target.js';

/** How long to wait after the TLS handshake for the server to reject the connection. */
const TLS_REJECTION_WAIT_MS = 100;

/** The run cannot start. The message is one line. */
export class CannotRun extends Error {}

/** Limits a wait for the server. */
export interface WaitLimit {
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
}

/** Resolves the host name. For TCP, returns the first address that accepts a connection. */
export async function findServer({ host, port, protocol, tls }: Target, waitLimit: WaitLimit): Promise<Address> {
  const isUdp = protocol === 'memcached-udp';
  let addresses: string[];
  try {
    // UDP cannot be probed by connecting, and IPv4 is the safer guess.
    const found = await lookup(host, isUdp ? { all: true, family: 0, order: 'ipv4first' } : { all: true });
    addresses = found.map(({ address }) => address);
  } catch (error) {
    throw new CannotRun(`can't find the host ${host}: ${connectionFailure(error)}`);
  }
  if (isUdp) return { host: addresses[0] ?? host, port };
  const dialer = new Dialer(tls);
  let failure: unknown;
  for (const address of addresses) {
    const found = { host: address, port, name: host };
    try {
      await tryConnect(found, dialer, waitLimit);
      return found;
    } catch (error) {
      failure = error;
    }
  }
  throw new CannotRun(`can't connect to ${host}:${port}: ${connectionFailure(failure)}`);
}

function tryConnect(address: Address, dialer: Dialer, { timeoutMs, signal }: WaitLimit): Promise<void> {
  return new Promise((resolve, reject) => {
    const socket = dialer.dialUntil(signal, address);
    const fail = (error: Error) => {
      clearTimeout(timer);
      socket.destroy();
      reject(error);
    };
    const timer = setTimeout(() => fail(new Error(`no connection within ${timeoutMs} ms`)), timeoutMs);
    socket.on('error', fail);
    const done = () => {
      clearTimeout(timer);
      socket.destroy();
      resolve();
    };
    if (!dialer.isSecure) {
      socket.on('connect', done);
      return;
    }
    // In TLS 1.3 a server rejects a bad or missing client certificate only after the client's handshake completes.
    socket.on('secureConnect', () => {
      socket.on('close', () => fail(new Error('the server wants a certificate (--cert, --key), or another one')));
      setTimeout(done, TLS_REJECTION_WAIT_MS);
    });
  });
}
