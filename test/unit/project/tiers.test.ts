/** No test file is in neither tier. The second tier itself fails for a single test that it skips. */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { relative, sep } from 'node:path';
import { expect, it } from 'vitest';
import { ALL_FILES, AREAS, GATE } from '../../tiers.mjs';

it('every file is in exactly one area of the second tier', () => {
  expect(ALL_FILES).toContain('test/unit/project/tiers.test.ts');
  expect(Object.values(AREAS).flat().sort()).toEqual(ALL_FILES.toSorted());
});

it("every file is in exactly one of vitest's projects, and the gate runs none twice", () => {
  const args = ['node_modules/vitest/vitest.mjs', 'list', '--filesOnly', '--json'];
  const listed = JSON.parse(execFileSync(process.execPath, args, { encoding: 'utf8' }));
  const nameOf = ({ file }) => relative('.', file).replaceAll(sep, '/');
  expect(listed.map(nameOf).sort()).toEqual(ALL_FILES.toSorted());
  const gate = [...listed.filter(({ projectName }) => projectName.startsWith('quick-')).map(nameOf), ...GATE];
  expect(gate.filter((file, i) => gate.indexOf(file) !== i)).toEqual([]);
});

it('the daily workflow runs every area', () => {
  expect(readFileSync('.github/workflows/daily.yml', 'utf8')).toContain(`area: [${Object.keys(AREAS).join(', ')}]`);
});
