/** `npm run bench -- NAME [options]` runs the benchmark in the folder NAME. Without a name, it lists them. */
import { existsSync, readdirSync } from 'node:fs';
import { Help } from 'commander';
import { HELP_COLUMNS, type Purpose } from './support/options.js';

const NAMES = readdirSync(new URL('.', import.meta.url))
  .filter((name) => existsSync(new URL(`${name}/main.ts`, import.meta.url)))
  .sort();

/** Further names, each with the benchmark and the arguments that it stands for. */
const ALIASES = new Map([
  ['growth', 'micro --only growth'],
  ['ladder', 'micro --only ladder'],
  ['load', 'micro --only load'],
  ['log', 'micro --only log'],
  ['http', 'protocols --only http'],
  ['memcached', 'protocols --only memcached'],
  ['pubsub', 'protocols --only pubsub'],
  ['tls', 'protocols --only tls'],
  ['paxos', 'cluster --leaderless'],
  ['peers', 'requests --rows plain,memory'],
  ['scripts', 'requests --rows EVALSHA,MULTI,scripts,start'],
  ['server', 'requests --rows plain,memory,start'],
  ['steps', 'stalls --only steps'],
]);

/** The name, and the first sentence of the benchmark's own help. */
async function entryOf(name: string): Promise<string> {
  const { about }: Purpose = (await import(`./${name}/options.js`)).COMMAND_LINE;
  const help = Object.assign(new Help(), { helpWidth: HELP_COLUMNS });
  return help.formatItem(name, Math.max(...NAMES.map(({ length }) => length)), about.replace(/(?<=\.) .*/, ''), help);
}

// The benchmark reads the remaining arguments itself.
const [given = '--help'] = process.argv.splice(2, 1);
const alias = ALIASES.get(given);
const [name = given, ...preset] = alias?.split(' ') ?? [];
if (alias !== undefined) console.error(`bench: '${given}' runs '${alias}'`);
// The last occurrence of an option wins, so the caller can select other rows.
process.argv.splice(2, 0, ...preset);
if (NAMES.includes(name)) {
  await import(`./${name}/main.js`);
} else if (name === '--help' || name === '-h') {
  const entries = await Promise.all(NAMES.map(entryOf));
  console.log(
    ['Usage: npm run bench -- NAME [options]', '', ...entries, '', 'NAME --help lists its options.'].join('\n'),
  );
} else {
  console.error(`bench: there is no '${name}'; choose from ${NAMES.join(', ')}`);
  process.exitCode = 2;
}
