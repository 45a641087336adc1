/** One round of bench:embed: the memory that drop-in clients of many addresses leave behind. Prints JSON. */
import assert from 'node:assert/strict';
import Redis from 'ringshard/ioredis';

const ADDRESSES = 50;

for (let i = 0; i < ADDRESSES; i++) {
  const redis = new Redis(7000 + i);
  await redis.set('key', 'value', 'EX', 100);
  await redis.hset('hash', 'field', 'value');
  assert.equal(await redis.incr('count'), 1);
  await redis.quit();
}
console.log(JSON.stringify({ addressesBytes: process.memoryUsage.rss() }));
