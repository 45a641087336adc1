/** Tells the acceptor that a key has changed for which clients may be waiting. */
export function signalKey(key: usize): void {}
