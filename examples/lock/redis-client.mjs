/**
 * Like embedded.mjs, with an ordinary Redis client and any node of a cluster that has `--leaderless-database 15`.
 *
 *   npm install redis
 *   node examples/lock/redis-client.mjs [redis://127.0.0.1:6379/15]
 */
import { randomUUID } from 'node:crypto';
import { setTimeout as after } from 'node:timers/promises';
import { createClient } from 'redis';
import { LOCK_SCRIPTS } from 'ringshard';
import { Ledger } from './ledger.mjs';

const url = process.argv[2] ?? 'redis://127.0.0.1:6379/15';
const client = await createClient({ url, socket: { reconnectStrategy: false } }).connect();

/** Each step may be repeated, so an unknown outcome is settled by sending it again. */
async function step(name, key, ...args) {
  for (let left = 3; ; left--) {
    try {
      return await client.eval(LOCK_SCRIPTS[name], { keys: [key], arguments: args.map(String) });
    } catch (error) {
      if (left === 1 || !error.message.startsWith('UNKNOWNOUTCOME')) throw error;
    }
  }
}

async function lock(key, leaseMs, waitMs) {
  // One owner for all tries, so that a repeated one finds its own lock.
  const owner = randomUUID();
  for (const deadline = Date.now() + waitMs; Date.now() < deadline; await after(Math.random() * 50)) {
    const token = await step('acquire', key, owner, leaseMs);
    if (token === 0) continue;
    return {
      token,
      renew: async () => (await step('renew', key, owner, token, leaseMs)) === 1,
      release: async () => (await step('release', key, owner, token)) === 1,
    };
  }
  throw new Error(`another owner has ${key}`);
}

const ledger = new Ledger();
const slow = await lock('lock:ledger', 200, 10_000);
ledger.write(slow.token, 'first');

const next = await lock('lock:ledger', 30_000, 10_000);
ledger.write(next.token, 'second');

ledger.write(slow.token, 'late');
console.log(`renewed: first ${await slow.renew()}, second ${await next.renew()}`);
await next.release();
await client.close();
