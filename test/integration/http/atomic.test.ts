/** `POST /v1/commands` with `"atomic": true`. */
import { beforeEach, expect, it } from 'vitest';
import { useHttpServer } from '../../support/http-server.js';

const http = useHttpServer({ shards: 4 });
const post = (body: unknown) => http().json('POST', '/v1/commands', body);
const run = (atomic: boolean, ...lines: string[]) => post({ atomic, commands: lines.map((line) => line.split(' ')) });

beforeEach(() => post(['FLUSHALL']));

it('returns a result or an error for each command', async () => {
  expect((await run(true, 'INCR a', 'LPUSH a x', 'HSET h f v', 'HGETALL h')).body).toMatchObject({
    results: [{ result: 1 }, { error: { code: 'WRONGTYPE' } }, { result: 1 }, { result: { f: 'v' } }],
  });
});

it('runs nothing if a command is refused, unless the request is not atomic', async () => {
  expect(await run(true, 'INCR a', 'GET')).toMatchObject({
    status: 400,
    body: { detail: "ERR wrong number of arguments for 'get' command" },
  });
  expect((await run(true, 'INCR a', 'EXEC')).status).toBe(422);
  expect((await run(false, 'INCR a', 'GET')).body).toMatchObject({ results: [{ result: 1 }, { error: {} }] });
});

it('lets no command of another request in between', async () => {
  const lines = Array.from({ length: 500 }, () => 'INCR n');
  for (const { body } of await Promise.all(Array.from({ length: 8 }, () => run(true, ...lines)))) {
    const { results } = body as { results: { result: number }[] };
    expect(results.map(({ result }) => (result - 1) % 500)).toEqual([...lines.keys()]);
  }
});

it.each([
  [{ atomic: true }, '"commands"'],
  [{ atomic: 'yes', commands: [['PING']] }, 'atomic'],
  [{ atomc: true, commands: [['PING']] }, 'atomc'],
  [{ commands: [] }, 'commands'],
  [{ commands: [['PING'], ['GET', null]] }, 'commands[1][1]'],
])('explains what is wrong with %j', async (body, place) => {
  expect(await post(body)).toMatchObject({ status: 400, body: { detail: expect.stringContaining(place) } });
});
