/** Returns a function that says whether an event of a kind may happen now: at most once in `periodMs`. */
export function oncePer(periodMs: number, now: () => number): (kind: string) => boolean {
  const times = new Map<string, number>();
  return (kind) => {
    if (now() - (times.get(kind) ?? Number.NEGATIVE_INFINITY) < periodMs) return false;
    times.set(kind, now());
    return true;
  };
}
