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

it('Dependabot watches exactly the bundled libraries', () => {
  const { components } = JSON.parse(readFileSync('dist/lib/sbom.cdx.json', 'utf8'));
  const watched = readFileSync('.github/dependabot.yml', 'utf8').match(/(?<=dependency-name: "?)[^"\s]+/g);
  expect(new Set(watched)).toEqual(new Set(components.map(({ name }: { name: string }) => name)));
});

it.runIf(isInstalled('actionlint'))('actionlint accepts them', () => {
  expect(spawnSync('actionlint', [WORKFLOW, DAILY], { encoding: 'utf8' })).toMatchObject({ stdout: '', status: 0 });
});
