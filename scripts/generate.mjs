/**
 * Generates the engine's constants from the command table: src/engine/generated/commands.ts (command ids) and texts.ts
 * (ids of constant replies). Runs on tsc's output, before asc. Unchanged files are not rewritten, to keep their mtime.
 */
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { COMMANDS } from '../dist/config/commands/table.js';
import { TEXTS } from '../dist/config/commands/texts.js';

const FOLDER = new URL('../src/engine/generated/', import.meta.url);

function constants(source, entries) {
  const lines = entries.map(([name, value]) => `export const ${name}: u32 = ${value};`);
  return `/** Generated from src/config/commands/${source} by scripts/generate.mjs: edit that. */\n${lines.join('\n')}\n`;
}

async function write(name, content) {
  const file = new URL(name, FOLDER);
  const before = await readFile(file, 'utf8').catch(() => undefined);
  if (before === content) return;
  await mkdir(FOLDER, { recursive: true });
  await writeFile(file, content);
}

const ids = COMMANDS.filter((command) => command.constant !== undefined).map(({ constant, id }) => [constant, id]);
const numbers = Object.keys(TEXTS).map((name, index) => [name, index]);
await write('commands.ts', constants('', ids));
await write('texts.ts', constants('texts.ts', numbers));
