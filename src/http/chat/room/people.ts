/** The difference between two member lists: who joined and who left. */
export interface Moves {
  readonly come: readonly string[];
  readonly gone: readonly string[];
}

export function movesBetween(before: readonly string[], after: readonly string[]): Moves {
  return {
    come: after.filter((name) => !before.includes(name)),
    gone: before.filter((name) => !after.includes(name)),
  };
}
