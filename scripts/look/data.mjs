/** What the pictured servers contain and do. */
import { setImmediate as nextIteration } from 'node:timers/promises';
import { ServerProcess } from '../../test/support/server-process.ts';

const numbers = (count) => Array.from({ length: count }, (_, i) => i);

/** For each kind of value, the commands that make a key of it, without the key. */
export const SAMPLES = {
  json: [['SET', '{"name":"Ada","tags":["engines","notes"],"visits":12}', 'EX', 86_400]],
  binary: [['SET', Buffer.from('\x89PNG\r\n\x1a\n\0\0\0\rIHDR', 'latin1')]],
  hyperloglog: [['PFADD', ...numbers(5000)]],
  hash: [['HSET', 'name', 'Ada', 'avatar', Buffer.from([0xff, 0xd8, 0])]],
  set: [['SADD', 'red', 'green', 'blue']],
  list: [['RPUSH', ...numbers(200).map((i) => `job ${i}`)]],
  ranking: [['ZADD', ...numbers(80).flatMap((i) => [i * i, `player ${i}`])]],
  geo: [['GEOADD', 13.405, 52.52, 'Berlin', -58.38, -34.6, 'Buenos Aires']],
  stream: numbers(5).map((i) => ['XADD', '*', 'event', 'order', 'user', i]),
};

export async function addSamples(client) {
  for (const [kind, commands] of Object.entries(SAMPLES)) {
    for (const [name, ...words] of commands) await client.call(name, `sample:${kind}`, ...words);
  }
}

/** Runs `use` while `ringshard load` sends requests to the port. */
export async function underLoad(port, use) {
  const options = ['--workload', 'ycsb-a', '--keys', '5k', '--rate', '2k', '--duration', '10m'];
  const load = new ServerProcess(['load', `redis://127.0.0.1:${port}`, ...options]);
  try {
    await use();
    if (load.hasExited) throw new Error(`the load ended early: ${load.errors}`);
  } finally {
    await load.kill();
  }
}

/** Plays an hour to an embedded server by advancing its clock. Memory runs out in the course of it. */
export async function playAnHour(server) {
  const client = server.client();
  const value = 'x'.repeat(1000);
  for (let second = 0, written = 0; second < 3600; second++) {
    const isImport = second > 2850 && second < 3150;
    const reads = numbers(Math.round(30 + 15 * Math.sin(second / 200) + ((second * second) % 7)));
    await Promise.allSettled([
      ...reads.map((i) => client.get(`page:${(second * 7 + i * i) % 1500}`)),
      ...numbers(6).map((i) => client.set(`page:${(second * 6 + i) % 1500}`, value, { ttl: 200_000 })),
      ...numbers(isImport ? 60 : 0).map(() => client.set(`import:${written++}`, value, { ttl: 330_000 })),
      client.incr('visits'),
    ]);
    server.clock.advance(1000);
    await nextIteration();
  }
}
