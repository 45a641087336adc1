/** Resolves like `work`, or to undefined after `ms`. Only with `ref` does the wait keep the process alive. */
export async function within<T>(ms: number, work: T, { ref = false } = {}): Promise<Awaited<T> | undefined> {
  const { promise: late, resolve } = Promise.withResolvers<undefined>();
  const timer = setTimeout(resolve, ms, undefined);
  if (!ref) timer.unref();
  try {
    return await Promise.race([work, late]);
  } finally {
    clearTimeout(timer);
  }
}
