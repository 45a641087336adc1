/** JSON parsing and merge patches preserve everything that they are not asked to change. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { atOnce, type Steps } from '../../../src/acceptor/scheduling/slices.js';
import { documentOf, RawNumber } from '../../../src/http/json/document.js';
import { mergePatch } from '../../../src/http/json/merge-patch.js';
import { readPatch } from '../../../src/http/json/patch.js';
import { JsonText } from '../../../src/http/json/reply-text.js';
import { walkJson } from '../../../src/http/json/walk.js';

const merge = (target: string, patch: string) =>
  atOnce(mergePatch(Buffer.from(target), atOnce(readPatch(Buffer.from(patch))))).toString();

/** RFC 7396, section 2. */
function merged(target: unknown, patch: unknown): unknown {
  if (typeof patch !== 'object' || patch === null || Array.isArray(patch)) return patch;
  const isObject = typeof target === 'object' && target !== null && !Array.isArray(target);
  const result = new Map<string, unknown>(isObject ? Object.entries(target) : []);
  for (const [name, value] of Object.entries(patch)) {
    if (value === null) result.delete(name);
    else result.set(name, merged(result.get(name), value));
  }
  return Object.fromEntries(result);
}

describe('mergePatch', () => {
  // The examples of RFC 7396, appendix A.
  it.each([
    [{ a: 'b' }, { a: 'c' }, { a: 'c' }],
    [{ a: 'b' }, { b: 'c' }, { a: 'b', b: 'c' }],
    [{ a: 'b' }, { a: null }, {}],
    [{ a: 'b', b: 'c' }, { a: null }, { b: 'c' }],
    [{ a: ['b'] }, { a: 'c' }, { a: 'c' }],
    [{ a: 'c' }, { a: ['b'] }, { a: ['b'] }],
    [{ a: { b: 'c' } }, { a: { b: 'd', c: null } }, { a: { b: 'd' } }],
    [{ a: [{ b: 'c' }] }, { a: [1] }, { a: [1] }],
    [
      ['a', 'b'],
      ['c', 'd'],
      ['c', 'd'],
    ],
    [{ a: 'b' }, ['c'], ['c']],
    [{ a: 'foo' }, null, null],
    [{ a: 'foo' }, 'bar', 'bar'],
    [{ e: null }, { a: 1 }, { e: null, a: 1 }],
    [[1, 2], { a: 'b', c: null }, { a: 'b' }],
    [{}, { a: { bb: { ccc: null } } }, { a: { bb: {} } }],
  ])('%j and %j make %j', (target, patch, result) => {
    for (const indent of [0, 2]) {
      expect(JSON.parse(merge(JSON.stringify(target, null, indent), JSON.stringify(patch, null, indent)))).toEqual(
        result,
      );
    }
  });

  it.each([
    ['{"id":1234567890123456789,"far":1e400}', '{"name":"Bea"}', '{"id":1234567890123456789,"far":1e400,"name":"Bea"}'],
    ['{"b":1.0,"10":-0,"a":"\\u00e9\\/"}', '{"b":1.50,"c":[1e2]}', '{"b":1.50,"10":-0,"a":"\\u00e9\\/","c":[1e2]}'],
    ['{"x":1,"x":2,"y":1,"y":2}', '{"y":3}', '{"x":1,"x":2,"y":3}'],
    ['{"y":{"a":1},"z":0,"y":{"b":1}}', '{"y":{"c":1}}', '{"z":0,"y":{"b":1,"c":1}}'],
    ['{"\\u0061":1,"b":2}', '{"a":null}', '{"b":2}'],
    ['{}', '{"a":1,"a":null,"b":{"c":1,"c":2}}', '{"b":{"c":2}}'],
    ['{"c":0}', '{"a":{"b":1,"b":2}, "c":1, "\\u0061":{"d":3,"d":null}, "":1, "" : 2}', '{"c":1,"\\u0061":{},"":2}'],
    ['{"":1,"b":2,"":3,"b":4}', '{"":5,"b":6}', '{"":5,"b":6}'],
    ['{"a":{"b":1},"a":{"b":2,"c":3}}', '{"a":{"b":4}}', '{"a":{"b":4,"c":3}}'],
    [`{${'"a":{},'.repeat(9)}"a":{}}`, `{"a":"${'x'.repeat(99)}"}`, `{"a":"${'x'.repeat(99)}"}`],
    ['{"\\ud800":1,"\ufffd":2}', '{"\ufffd":3,"\\ud801":4}', '{"\\ud800":1,"\ufffd":3,"\\ud801":4}'],
    [
      '{"a":{"b":[{"c":1.0}]},"d":"}]\\"{"}',
      '{"a":{"e":{"f":null,"g":1.0}}}',
      '{"a":{"b":[{"c":1.0}],"e":{"g":1.0}},"d":"}]\\"{"}',
    ],
    ['{\n  "a": 1,\n  "b": 2.0\n}', '{"c":3,"a":null}', '{"b":2.0,"c":3}'],
    [' {"a" : true , "b":false} ', '{"b":null}', '{"a":true}'],
    ['{"a":1}', '{"__proto__":{"polluted":true}}', '{"a":1,"__proto__":{"polluted":true}}'],
  ])('%s and %s make %s, verbatim', (target, patch, result) => {
    expect(merge(target, patch)).toBe(result);
  });

  it('follows RFC 7396 for random documents, including duplicate names', () => {
    const text = fc.letrec<{ value: string }>((tie) => ({
      value: fc.oneof(
        { maxDepth: 4 },
        fc.constantFrom('null', 'true', '1.0', '"x"'),
        fc.array(tie('value'), { maxLength: 2 }).map((items) => `[${items.join(', ')}]`),
        fc
          .array(fc.tuple(fc.constantFrom('', 'a', '\\u0061', 'b', 'd\\"'), tie('value')), { maxLength: 5 })
          .map((members) => `{${members.map(([name, value]) => `"${name}": ${value}`).join(' ,')}}`),
      ),
    })).value;
    fc.assert(
      fc.property(text, text, (target, patch) => {
        let result: string;
        try {
          result = merge(target, patch);
        } catch (error) {
          // The test for unbounded growth covers this case.
          fc.pre(!String(error).includes('too often'));
          throw error;
        }
        expect(JSON.parse(result)).toEqual(merged(JSON.parse(target), JSON.parse(patch)));
      }),
      { numRuns: 3000 },
    );
  });

  it('handles very deep nesting', () => {
    const deep = (inner: string) => `${'{"a":'.repeat(200_000)}${inner}${'}'.repeat(200_000)}`;
    expect(merge(deep('{"b":1.0}'), deep('{"c":2.0}'))).toBe(deep('{"b":1.0,"c":2.0}'));
    const arrays = '['.repeat(200_000) + ']'.repeat(200_000);
    expect(merge(`{"a":${arrays}}`, '{"b":1}')).toBe(`{"a":${arrays},"b":1}`);
  });

  it('yields regularly in objects with many members', () => {
    const members = (from: number, value: number) =>
      Array.from({ length: 50_000 }, (_, i) => `"k${(from + i) % 75_000}":${value}`).join(',');
    for (const [target, patch, most] of [
      [`{${members(0, 1)}}`, `{${members(25_000, 2)}}`, 75_000],
      [`{${members(0, 1)},${members(0, 2)}}`, `{${members(0, 3)},${members(0, 4)}}`, 50_000],
    ] as const) {
      const reading = readPatch(Buffer.from(patch));
      let pauses = 0;
      let read = reading.next();
      for (; read.done !== true; read = reading.next()) pauses++;
      expect(pauses).toBeGreaterThan(300);
      expect(pausesOf(mergePatch(Buffer.from(target), read.value))).toBeGreaterThan(300);
      const result = JSON.parse(merge(target, patch));
      expect(Object.keys(result)).toHaveLength(most);
      expect(result).toEqual({ ...JSON.parse(target), ...JSON.parse(patch) });
    }
  });

  it('refuses unbounded growth from duplicate members', () => {
    const often = `{${'"a":{},'.repeat(5000)}"a":{}}`;
    expect(() => merge(often, `{"a":{"b":"${'x'.repeat(5000)}"}}`)).toThrow('too often');
  });
});

describe('documents', () => {
  const read = (text: string | Buffer, isExact = false) => atOnce(documentOf(Buffer.from(text), { isExact }));

  it('parse exactly as with JSON.parse', () => {
    const text = fc.oneof(
      fc.json(),
      fc.json().map((json) => JSON.stringify(JSON.parse(json), null, 1)),
      // Mostly invalid JSON.
      fc.array(fc.constantFrom(...'[]{},:"\\ue01-.+ntf \n'), { maxLength: 12 }).map((letters) => letters.join('')),
      fc.tuple(fc.json(), fc.nat(), fc.constantFrom(...'[]{},:"\\0')).map(([json, at, letter]) => {
        const cut = at % json.length;
        return json.slice(0, cut) + letter + json.slice(cut + 1);
      }),
    );
    fc.assert(
      fc.property(text, (json) => {
        let expected: unknown;
        try {
          expected = JSON.parse(json);
        } catch {
          expect(() => read(json)).toThrow('the body is no JSON');
          return;
        }
        if (JSON.stringify(expected).includes('\\ud')) return;
        expect(read(json)).toEqual(expected);
      }),
      { numRuns: 5000 },
    );
  });

  it('keep the text of numbers with isExact', () => {
    const text = '["1.0", 1, 1.0, -0, 1e400, 0.1, [12345678901234567890, "\\"2.0"], 1E2]';
    const shown = JSON.stringify(read(text, true), (_, value) => (value instanceof RawNumber ? `=${value}` : value));
    expect(shown).toBe('["1.0",1,"=1.0","=-0","=1e400",0.1,["=12345678901234567890","\\"2.0"],"=1E2"]');
    expect(read('[1.0]')).toEqual([1]);
  });

  it('must not contain invalid UTF-8 or lone surrogates', () => {
    const latin1 = Buffer.from('["caf\xe9"]', 'latin1');
    for (const of of [documentOf, walkJson]) expect(() => atOnce<unknown>(of(latin1))).toThrow(/no JSON/);
    expect(read('"\\ud83d\\ude00"')).toBe('😀');
    for (const text of ['["\\ud800"]', '{"\\uDC00x":1}', '"\\ude00\\ud83d"', '"\\ud83dx\\ude00"', '"\\ud83d\\n"'])
      expect(() => read(text)).toThrow(/surrogate/);
    // Validation alone allows lone surrogates, since the text is stored verbatim.
    expect(atOnce(walkJson(Buffer.from('"\\ud800"')))).toMatchObject({ hasLoneSurrogates: true });
  });

  it('are walked with regular yields when long or deep', () => {
    const long = `a\n"😀ä`.repeat(30_000);
    for (const text of [JSON.stringify(long), `"${long.replaceAll('\n', '').replaceAll('"', '')}"`]) {
      expect(read(text)).toBe(JSON.parse(text));
    }
    const deep = Buffer.from(`${'['.repeat(500_000)}${']'.repeat(500_000)}`);
    expect(pausesOf(walkJson(deep))).toBeGreaterThan(1000);
    expect(pausesOf(walkJson(Buffer.from(`${' '.repeat(500_000)}1`)))).toBeGreaterThan(20);
    expect(() => atOnce(documentOf(deep))).toThrow('lists and objects in each other');
    expect(() => read(`[${'[],'.repeat(1000)}[]]`)).toThrow('more than 1000 lists and objects');
  });
});

function pausesOf(steps: Steps<unknown>): number {
  let pauses = 0;
  while (steps.next().done !== true) pauses++;
  return pauses;
}

it('long replies are written in chunks that join to valid JSON', () => {
  const text = 'ä😀"\n'.repeat(20_000);
  for (const encoding of ['utf8', 'base64'] as const) {
    const json = new JsonText();
    expect(
      pausesOf(json.reply([Buffer.from(text), new Map([[Buffer.from('a'), 1n]]), null], encoding)),
    ).toBeGreaterThan(10);
    const name = encoding === 'utf8' ? 'a' : 'YQ==';
    const whole = Buffer.concat(json.end());
    expect(JSON.parse(whole.toString())).toEqual([Buffer.from(text).toString(encoding), { [name]: '1' }, null]);
    expect(json.bytes).toBe(whole.length);
  }
});

it.each([
  ['strings', `"${'x'.repeat(4000)}"`],
  ['escapes', `"${'\\n'.repeat(2000)}"`],
  ['numbers', '1'.repeat(4000)],
  ['spaces', `${' '.repeat(4000)}1`],
])('validation yields regularly in a document of few tokens with long %s', (_, item) => {
  const bytes = Buffer.from(`[${Array(250).fill(item)}]`);
  expect(pausesOf(walkJson(bytes))).toBeGreaterThan(bytes.length / 16_384);
});
