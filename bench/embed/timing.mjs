/** Timing helpers for round.mjs and redis-round.mjs. */

/** Returns the elapsed milliseconds and the result of `work`. */
export async function timed(work) {
  const since = performance.now();
  const result = await work();
  return [performance.now() - since, result];
}

/** Times GETs of one key, in concurrent batches of 1000 and sequentially. */
export async function timeGets(client, calls) {
  const batches = Math.ceil(calls / 1000);
  const inBatches = async () => {
    for (let i = 0; i < batches; i++) await Promise.all(Array.from({ length: 1000 }, () => client.get('key')));
  };
  const serial = Math.ceil(calls / 10);
  await inBatches();
  const [batchedMs] = await timed(inBatches);
  const [serialMs] = await timed(async () => {
    for (let i = 0; i < serial; i++) await client.get('key');
  });
  return { serialUs: (serialMs * 1000) / serial, batchedPerSecond: (batches * 1000 * 1000) / batchedMs };
}
