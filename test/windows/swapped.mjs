/** A user's test file, whose client names the server at REAL_PORT. */
import assert from 'node:assert/strict';
import { after, it } from 'node:test';
import { Redis } from 'ioredis';

const redis = new Redis(Number(process.env.REAL_PORT), '127.0.0.1');
after(() => redis.disconnect());

for (const name of ['first', 'second'])
  it(`the ${name} test has an empty server`, async () => assert.equal(await redis.incr('count'), 1));
