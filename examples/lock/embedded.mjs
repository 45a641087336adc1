/**
 * A holder stalls past its lease, and the fencing token keeps it from doing harm. Uses the embedded client's lock.
 *
 *   node examples/lock/embedded.mjs
 */
import { createServer } from 'ringshard';
import { Ledger } from './ledger.mjs';

const server = await createServer({ leaderlessDatabase: 15 });
const client = server.client({ database: 15 });
const ledger = new Ledger();

const slow = await client.lock('lock:ledger', { lease: '200ms' });
ledger.write(slow.token, 'first');

// The first holder neither renews nor releases, so this returns when its lease has ended.
const next = await client.lock('lock:ledger', { lease: '30s', wait: '10s' });
ledger.write(next.token, 'second');

ledger.write(slow.token, 'late');
console.log(`renewed: first ${await slow.renew()}, second ${await next.renew()}`);
await next.release();
await server.close();
