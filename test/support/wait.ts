/** Polling and timeout helpers. */
const POLL_MS = { least: 10, most: 200 };
const DEADLINE_MS = 60_000;

export function sleep(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms));
}

/** The pause between two polls. It grows with the wait, because polls take CPU time from what is awaited. */
export function pollPause(beganAt: number): Promise<void> {
  return sleep(Math.min(Math.max((Date.now() - beganAt) / 8, POLL_MS.least), POLL_MS.most));
}

/** Polls until the condition holds. Rejects on timeout. */
export async function waitFor(condition: () => boolean | Promise<boolean>, deadlineMs = DEADLINE_MS): Promise<void> {
  const beganAt = Date.now();
  while (!(await condition())) {
    if (Date.now() > beganAt + deadlineMs) throw new Error(`waited in vain for ${condition}`);
    await pollPause(beganAt);
  }
}

/** Adds a timeout to a promise. Its error names `what`, because a timer's stack shows no caller. */
export async function soon<T>(promise: Promise<T>, deadlineMs = DEADLINE_MS, what = ''): Promise<T> {
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<never>((_, reject) => {
    timer = setTimeout(() => reject(new Error(`waited in vain${what && ` (${what})`}`)), deadlineMs);
  });
  try {
    return await Promise.race([promise, late]);
  } finally {
    clearTimeout(timer);
  }
}
