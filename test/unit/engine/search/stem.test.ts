/** The stemmer, compiled alone, against the package `porter2`. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { stem as expectedStem } from 'porter2';
import { beforeAll, expect, test } from 'vitest';
import { Random } from '../../../support/random.js';
import { SEED } from '../../../support/seed.js';

const ROOTS = `gener commun arsen ski sky dy ly ty id gent ug ear on sing new howe atla cosmo bia ande inn out cann herr
  earr proc exc succ hop hopp luxuri troubl siz agr fe cr say yell boy ow bow box geol rat condit contro`.split(/\s+/);
const SUFFIXES = `s es ies ied sses us ss eed eedly ed edly ing ingly y ly e l ll at bl iz tional ency ancy ably ently
  izer ization ational ation ator alism ality ally fulness ously ousness iveness ivity bility bly ogy fully lessly alize
  icate icity ical ful ness ative al ance ence er ic able ible ant ement ment ent ism ate ity ous ive ize ion sion
  tion`.split(/\s+/);
const LETTERS = [...'abcdefghijklmnopqrstuvwxyzaeiouyaeiouy'];
const AT = 32_768;

let memory: Buffer;
let stemInPlace: (word: number, length: number) => number;

beforeAll(() => {
  const folder = mkdtempSync(join(tmpdir(), 'ringshard-stem-'));
  try {
    const file = join(folder, 'stem.wasm');
    // The project's own configuration would add the whole engine.
    writeFileSync(join(folder, 'none.json'), '{}');
    const options = ['--config', join(folder, 'none.json'), '--runtime', 'stub', '--initialMemory', '1', '-o', file];
    execFileSync(process.execPath, ['node_modules/assemblyscript/bin/asc.js', 'src/engine/search/stem.ts', ...options]);
    const { exports } = new WebAssembly.Instance(new WebAssembly.Module(readFileSync(file)), {});
    memory = Buffer.from((exports.memory as WebAssembly.Memory).buffer);
    stemInPlace = exports.stemInPlace as typeof stemInPlace;
  } finally {
    rmSync(folder, { recursive: true });
  }
});

/** The word lies between letters, which must neither count nor change. */
function stem(word: string): string {
  const end = AT + Buffer.byteLength(word);
  memory.write(`abab${word}s`, AT - 4);
  const length = stemInPlace(AT, end - AT);
  if (AT + length > end || memory[AT - 1] !== 0x62 || memory[end] !== 0x73) throw new Error(`overran ${word}`);
  return memory.toString('utf8', AT, AT + length);
}

function* vocabulary(): Generator<string> {
  for (const root of ROOTS) {
    for (const first of ['', ...SUFFIXES]) for (const second of ['', 's', 'ly', 'ing']) yield root + first + second;
  }
  const random = new Random(SEED);
  const some = (from: string[], most: number) =>
    Array.from({ length: random.between(0, most) }, () => random.pick(from));
  for (let i = 0; i < 200_000; i++) yield [...some(LETTERS, 7), ...some(SUFFIXES, 3)].join('');
}

test('stems as Porter2 does', () => {
  const wrong = [...vocabulary()].filter((word) => stem(word) !== expectedStem(word));
  expect(wrong.slice(0, 20).map((word) => `${word}: ${stem(word)}, not ${expectedStem(word)}`)).toEqual([]);
});

test.each(['Running', 'mp3players', 'snake_cases', 'cafés', 'a{ing', 'a`ing'])('leaves %s alone', (word) => {
  expect(stem(word)).toBe(word);
});
