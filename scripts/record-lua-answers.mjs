/**
 * Records what a Redis server (8.8, on x86-64) answers to calls of Lua's libraries. The tests compare ours
 * with the recording. For a longer comparison, record more cases and leave them uncommitted.
 *
 *   node --import tsx scripts/record-lua-answers.mjs URL-OR-SOCKET [cases of each kind] [seed]
 */
import { writeFileSync } from 'node:fs';
import { Redis } from 'ioredis';
import { generate, programOf } from '../test/support/lua/library/program.ts';
import { EDGE_CASES, REDIS_CASES } from '../test/support/lua/library/redis-cases.ts';

const [address, count = '40', seed = '1'] = process.argv.slice(2);
if (address === undefined) throw new Error('Give the URL or the socket of a Redis server.');

const groups = Object.entries(REDIS_CASES).map(([name, next]) => [name, generate(next, Number(seed), Number(count))]);
const redis = new Redis(address);
const sections = [];
for (const [name, cases] of [...groups, ['edge cases', EDGE_CASES]]) {
  const answers = (await redis.eval(programOf(cases), 0)).split('\n');
  sections.push([name, ...new Set(cases.map((source, i) => `${source}\t${answers[i]}`))].join('\n'));
}
redis.disconnect();
writeFileSync(new URL('../test/fixtures/redis-8.8-lua-answers.txt', import.meta.url), `${sections.join('\n\n')}\n`);
