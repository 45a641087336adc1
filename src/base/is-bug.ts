/** Whether an error comes from a mistake in the code or a trap of the engine, and not from a file or the system. */
export function isBug(error: unknown): boolean {
  if (!(error instanceof Error)) return true;
  return ['TypeError', 'RangeError', 'ReferenceError', 'RuntimeError', 'AssertionError'].includes(error.name);
}
