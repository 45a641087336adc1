/** Runs the scripts in this folder. UPDATE_GOLDEN=1 rewrites their expected output. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { runCommand } from './commands.js';
import { Group } from './group.js';
import { parseScript, writeScript } from './script.js';

const HERE = new URL('./', import.meta.url);
const scripts = readdirSync(HERE).filter((name) => name.endsWith('.txt'));

it.each(scripts)('%s', (name) => {
  const url = new URL(name, HERE);
  const text = readFileSync(url, 'utf8');
  const group = new Group();
  const cases = parseScript(text);
  const outputs = cases.map(({ command, words }) => runCommand(group, command, words));
  if (process.env.UPDATE_GOLDEN === '1') writeFileSync(url, writeScript(cases, outputs));
  else expect(writeScript(cases, outputs)).toBe(text);
});
