/** One round of bench:embed with ioredis and a running Redis or Valkey. Arguments: port, calls. */
import { timed, timeGets } from './timing.mjs';

const [port, calls] = process.argv.slice(2).map(Number);

const [importMs, { Redis }] = await timed(() => import('ioredis'));
const client = new Redis(port, '127.0.0.1');
const [firstReplyMs] = await timed(() => client.set('key', 'x'.repeat(64)));
const gets = await timeGets(client, calls);
client.disconnect();
process.stdout.write(JSON.stringify({ importMs, firstReplyMs, ...gets }));
