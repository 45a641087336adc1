/** Updates `bench/RESULTS.md`, which has one section for each benchmark's last full run. */
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

const FILE = new URL('../RESULTS.md', import.meta.url);
const HEAD = `# Results

The last full run of each benchmark, written by its \`--results\` option. Each section states its machine, commit and
parameters. Rely on the ratios rather than the absolute values: the programs in a table were measured in the same run.
`;

/** Replaces or appends the named section. Returns the file's path. */
export function writeResults(name: string, body: string): string {
  let text = HEAD;
  try {
    text = readFileSync(FILE, 'utf8');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
  }
  writeFileSync(FILE, withSection(text, name, body));
  return fileURLToPath(FILE);
}

/** A section extends from its `##` heading to the next one. */
export function withSection(text: string, name: string, body: string): string {
  const parts = text.split(/^(?=## )/m);
  const section = `## ${name}\n\n${body.trim()}\n`;
  const at = parts.findIndex((part) => part.startsWith(`## ${name}\n`));
  if (at >= 0) parts[at] = section;
  else parts.push(section);
  return `${parts.map((part) => part.trim()).join('\n\n')}\n`;
}

/** The measured commit; undefined outside a repository. Earlier updates of the results file do not count as changes. */
export function commitText(): string | undefined {
  const git = (...args: string[]) =>
    execFileSync('git', args, {
      cwd: new URL('.', FILE),
      encoding: 'utf8',
      stdio: ['ignore', 'pipe', 'ignore'],
    }).trim();
  try {
    const commit = git('rev-parse', '--short=10', 'HEAD');
    const changes = git('status', '--porcelain', '--', ':/', ':!RESULTS.md');
    return changes === '' ? commit : `${commit} with changes`;
  } catch {
    return undefined;
  }
}
