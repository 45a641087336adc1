/**
 * Node's undocumented links from a socket to its handle, and from a TLS socket to its raw socket.
 * test/unit/base/private-api.test.ts fails when Node.js changes them.
 */
import type { Socket } from 'node:net';

/** A write that did not complete synchronously. */
export interface WriteRequest {
  oncomplete: ((status: number) => void) | null;
  /** Protects the bytes from garbage collection. */
  buffer: Uint8Array | null;
}

/** In Bun and Deno, a handle only resembles this. */
export interface Handle {
  readonly fd?: number;
  onread: (...args: unknown[]) => unknown;
  /** Needs IS_CURRENT_NODE. Returns 0 if all bytes were written, an error code, or the request that ends later. */
  writeBuffer(request: null, bytes: Uint8Array): number | WriteRequest;
}

/** Undefined once the socket is closed, and for an object that only stands in for a socket. */
export function handleOf(socket: object): Handle | undefined {
  return (socket as { readonly _handle?: Handle | null })._handle ?? undefined;
}

/** Matching the two by address would fail once the peer has disconnected. */
export function rawSocketOf(secure: Socket): Socket | undefined {
  return (secure as { readonly _parent?: Socket })._parent;
}
