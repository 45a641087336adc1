/** Generates docs/reference/commands.md and docs/reference/options.md from the command and option tables in dist. */
import { writeFile } from 'node:fs/promises';
import { commandsPage } from './docs/commands.mjs';
import { optionsPage } from './docs/options.mjs';

const PAGES = { 'docs/reference/commands.md': commandsPage(), 'docs/reference/options.md': optionsPage() };

for (const [path, text] of Object.entries(PAGES)) {
  await writeFile(new URL(`../${path}`, import.meta.url), text);
  console.log(`wrote ${path}`);
}
