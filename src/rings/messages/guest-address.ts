/**
 * A guest has no port of its own (docs/internals/partitioning.md). Its peer address is its host's, followed by its
 * group: `10.0.0.1:16379/b7cb3f53`. So the Raft membership says which members are guests. This is stored format.
 */

const GUEST = /\/([0-9a-f]{8})$/;

export function guestAddress(hostAddress: string, group: string): string {
  return `${hostAddress}/${group}`;
}

/** Undefined unless `peerAddress` is a guest's. */
export function guestGroupOf(peerAddress: string): string | undefined {
  return GUEST.exec(peerAddress)?.[1];
}

export function isGuest({ peerAddress }: { readonly peerAddress: string }): boolean {
  return peerAddress.includes('/') && GUEST.test(peerAddress);
}

/** Any other address is returned as it is. */
export function hostAddressOf(peerAddress: string): string {
  return peerAddress.replace(GUEST, '');
}
