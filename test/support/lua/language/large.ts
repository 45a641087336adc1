/** Lua source at the limits of the syntax. */

export function list(count: number, item: (i: number) => string, separator = ','): string {
  return Array.from({ length: count }, (_, i) => item(i)).join(separator);
}

/** A statement that does nothing, but gives its function about the largest possible JavaScript frame. */
export const WIDE = `while false do
  do local ${list(190, (i) => `a${i}`)} ${list(190, (i) => `a${i} = a${i} .. 1`, ' ')} end
  g(${list(240, () => '1')})
  ${list(190, () => 'g[g]')} = ${list(240, () => 'g')}, ${'{[g] = '.repeat(190)}1${'}'.repeat(190)}
end`;
