/** Very large and very deeply nested JSON documents. */
import { describe, expect, it } from 'vitest';
import { useHttpServer } from '../../support/http-server.js';

const DEPTH = 5000;
const JSON_TYPE = { 'Content-Type': 'application/json' };
const MERGE_PATCH = { 'Content-Type': 'application/merge-patch+json' };
const http = useHttpServer();
const ask = (...args: Parameters<ReturnType<typeof http>['ask']>) => http().ask(...args);

describe('a document nested 5000 deep', () => {
  const lists = '['.repeat(DEPTH) + ']'.repeat(DEPTH);
  const objects = (inner: string) => `${'{"a":'.repeat(DEPTH)}${inner}${'}'.repeat(DEPTH)}`;

  it('is a value like any other', async () => {
    for (const text of [lists, objects('1')]) {
      expect((await ask('PUT', '/v1/keys/deep', text, JSON_TYPE)).status).toBeLessThan(300);
      expect(await ask('GET', '/v1/keys/deep', undefined, { Accept: 'application/json' })).toMatchObject({ text });
    }
    expect((await ask('PATCH', '/v1/keys/deep', objects('2'), MERGE_PATCH)).status).toBe(204);
    expect((await ask('GET', '/v1/keys/deep')).text).toBe(objects('2'));
  });

  it.each(['/v1/commands', '/v1/keys:batch', '/v1/channels/a', '/dashboard/commands', '/v1/keys/n:increment'])(
    'is refused by %s',
    async (path) => {
      for (const text of [lists, objects('1')]) {
        const { status, text: answer } = await ask('POST', path, text, JSON_TYPE);
        expect([status, JSON.parse(answer).detail]).toEqual([
          path.endsWith('increment') ? 413 : 400,
          expect.any(String),
        ]);
      }
    },
  );
});

describe('a command with very many arguments', () => {
  it('runs and returns its complete reply', async () => {
    const keys = Array.from({ length: 20_000 }, (_, i) => `key:${i}`);
    const run = async (words: string) => JSON.parse((await ask('POST', '/v1/commands', words, JSON_TYPE)).text);
    const pairs = keys.map((key, i) => `"${key}",${i}.0`);
    expect(await run(`["MSET",${pairs.join(',')}]`)).toEqual({ result: 'OK' });
    expect(await run(JSON.stringify(['MGET', ...keys, 'none']))).toEqual({
      result: [...keys.map((_, i) => `${i}.0`), null],
    });
    expect(await run(JSON.stringify([['DEL', ...keys], ['PING']]))).toEqual({
      results: [{ result: keys.length }, { result: 'PONG' }],
    });
  });
});
