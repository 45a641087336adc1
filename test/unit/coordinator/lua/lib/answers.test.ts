/** The libraries' results and error messages, against the reference Lua and against Redis's recorded answers. */
import { readFileSync } from 'node:fs';
import { describe, it } from 'vitest';
import { generate, programOf } from '../../../../support/lua/library/program.js';
import { expectOutcomes } from '../../../../support/lua/library/run.js';
import { STANDARD_CASES } from '../../../../support/lua/library/standard-cases.js';
import { runOracle } from '../../../../support/lua/oracle.js';

/** From scripts/record-lua-answers.mjs. A section is a title, then lines of a case, a tab and its outcome. */
const RECORDING = readFileSync(new URL('../../../../fixtures/redis-8.8-lua-answers.txt', import.meta.url), 'latin1');

describe('as in Lua 5.1', () => {
  it.each(Object.entries(STANDARD_CASES))('%s', (name, generator) => {
    const cases = generate(generator, 1, name === 'long strings' ? 80 : 400);
    const { values } = runOracle(programOf(cases)) as { values: [string] };
    expectOutcomes(cases, values[0].split('\n'));
  });
});

describe('as in Redis', () => {
  it.each(RECORDING.split('\n\n').map((section) => section.split('\n').filter(Boolean)))('%s', (_title, ...lines) => {
    const column = (n: number): string[] => lines.map((line) => line.split('\t')[n] as string);
    expectOutcomes(column(0), column(1));
  });
});
