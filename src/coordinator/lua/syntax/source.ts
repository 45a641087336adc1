/** How messages refer to a chunk. */

/** The message is a byte string, such as `user_script:1: unexpected symbol near '?'`. */
export class LuaSyntaxError extends Error {
  override readonly name = 'LuaSyntaxError';
}

/** Lua builds its messages from C strings. */
export function untilNul(text: string): string {
  const end = text.indexOf('\0');
  return end < 0 ? text : text.slice(0, end);
}

/** Shortens a chunk's name as Lua does for a buffer of `size` bytes: 80 for syntax errors, 60 for others. */
export function shortSourceOf(chunkName: string, size: number): string {
  const name = untilNul(chunkName);
  if (name.startsWith('=')) return name.slice(1, size);
  if (name.startsWith('@')) return name.length - 1 > size - 8 ? `...${name.slice(8 - size)}` : name.slice(1);
  const shown = name.slice(0, size - 17).split(/[\r\n]/, 1)[0];
  return `[string "${shown}${shown === name ? '' : '...'}"]`;
}
