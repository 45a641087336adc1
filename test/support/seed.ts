/** The seed of randomized tests. It is fixed, so that a failure repeats; `npm run soak` draws others. */
export const SEED = Number(process.env.SEED ?? 1);
