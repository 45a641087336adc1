/** The workflows for GitHub, and Dependabot's settings. */
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { isInstalled } from '../support/installed.js';

const WORKFLOW = '.github/workflows/test.yml';
const DAILY = '.github/workflows/daily.yml';

it("runs the README's test command", () => {
  const [command] = /^npm ci && npm test\b/m.exec(readFileSync('README.md', 'utf8')) ?? [];
  expect(readFileSync(WORKFLOW, 'utf8')).toContain(`- run: ${command}\n`);
});

it('Dependabot watches exactly the bundled libraries, also as indirect dependencies', () => {
  const { components } = JSON.parse(readFileSync('dist/lib/sbom.cdx.json', 'utf8'));
  const entries = readFileSync('.github/dependabot.yml', 'utf8').matchAll(
    /- dependency-name: "?([^"\s]+)"?\n(?: +dependency-type: (\w+))?/g,
  );
  const watched = Array.from(entries, ([, name, type = 'direct']) => `${name} ${type}`);
  expect(new Set(watched)).toEqual(new Set(components.map(({ name }: { name: string }) => `${name} all`)));
});

it.runIf(isInstalled('actionlint'))('actionlint accepts them', () => {
  expect(spawnSync('actionlint', [WORKFLOW, DAILY], { encoding: 'utf8' })).toMatchObject({ stdout: '', status: 0 });
});
