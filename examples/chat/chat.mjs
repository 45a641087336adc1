/**
 * The chat room in a terminal, over plain TCP: the same rooms as at /chat. With a server running:
 *
 *   npm install redis
 *   node examples/chat/chat.mjs Ada
 *   node examples/chat/chat.mjs --room tea --url redis://:password@127.0.0.1:6379 Ada
 */
import { createInterface } from 'node:readline';
import { parseArgs, styleText } from 'node:util';
import { Visit } from './visit.mjs';

const USAGE = 'usage: node examples/chat/chat.mjs [--url redis://127.0.0.1:6379] [--room lobby] NAME';
const HELP = '/who  /rooms  /quit';

let options;
try {
  options = parseArgs({ allowPositionals: true, options: { url: { type: 'string' }, room: { type: 'string' } } });
} catch (error) {
  end(2, `${error.message}\n${USAGE}`);
}
const { url = 'redis://127.0.0.1:6379', room = 'lobby' } = options.values;
if (options.positionals.length !== 1) end(2, USAGE);

/** Created after joining the room, so that earlier input stays buffered until then. */
let terminal;
let hasEnded = false;

/** Prints a line above the one that is being typed. */
function print(line) {
  if (process.stdout.isTTY) process.stdout.write('\r\x1b[K');
  console.log(line);
  if (process.stdout.isTTY && !hasEnded) terminal?.prompt(true);
}

const dim = (text) => (process.stdout.isTTY ? styleText('dim', text) : text);
const timeOf = (at) => new Date(at).toTimeString().slice(0, 5);

function end(code, text) {
  if (text !== undefined) console.error(text);
  process.exit(code);
}

const visit = await Visit.begin(url, room, options.positionals[0], {
  // Further lines are marked, so that none can pass for somebody else's message.
  message: ({ at, name, text }) => print(`${dim(timeOf(at))} ${name}: ${text.replaceAll('\n', '\n    | ')}`),
  moves: ({ come, gone }) => {
    for (const name of come) print(dim(`${name} has come.`));
    for (const name of gone) print(dim(`${name} is gone.`));
  },
  trouble: (text) => print(dim(`trouble: ${text}`)),
}).catch((error) =>
  end(1, `can't enter ${room} at ${url.replace(/:[^:@/]*@/, ':...@')}: ${error.message || error.code}`),
);

const COMMANDS = {
  __proto__: null,
  '/who': async () => `here: ${(await visit.refreshPeople()).join(', ')}`,
  '/rooms': async () => `rooms: ${(await visit.rooms()).join(', ')}`,
  '/quit': () => terminal.close(),
  '/help': () => HELP,
};

async function handleLine(line) {
  try {
    const command = COMMANDS[line.trim()];
    const answer = command === undefined ? line.trim() !== '' && (await visit.say(line)) : await command();
    if (typeof answer === 'string') print(dim(answer));
  } catch (error) {
    print(dim(error.message));
  }
  if (process.stdout.isTTY && !hasEnded) terminal.prompt();
}

terminal = createInterface({ input: process.stdin, output: process.stdout, prompt: '> ' });
/** Queue that handles input lines in order. It is drained before exit. */
let work = Promise.resolve();
terminal.on('line', (line) => {
  work = work.then(() => handleLine(line));
});
terminal.on('SIGINT', () => terminal.close());
process.on('SIGTERM', () => terminal.close());
terminal.on('close', async () => {
  hasEnded = true;
  await work;
  await visit.end().catch((error) => end(1, error.message));
  end(0);
});
print(dim(`${visit.name} in ${visit.room}, with ${visit.people.join(', ')}. ${HELP}`));
