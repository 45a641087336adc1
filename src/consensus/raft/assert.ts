/** A violated invariant: a bug in the core or its driver, or a disk that has lost synced data. */
export class RaftAssertion extends Error {}

export function assert(holds: boolean, claim: string): asserts holds {
  if (!holds) violated(claim);
}

/** For checks per message or entry, which must not build their text unless they fail. */
export function violated(claim: string): never {
  throw new RaftAssertion(`raft: ${claim}`);
}
