/**
 * V8 joins strings by linking them, and copies the bytes when the result is first read. Every long string is read when
 * it is charged. Otherwise a host that measures the heap would miss it, and an uncharged operation would copy it.
 */

/** A shorter string takes at most a few times the memory of its link. */
const MAX_LINKED_LENGTH = 128;
const sink = new Uint8Array(1);

export function flat(text: string): string {
  if (text.length > MAX_LINKED_LENGTH) sink[0] = text.charCodeAt(0);
  return text;
}
