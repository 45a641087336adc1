import { expect, it } from 'vitest';
import { readEnvironment } from '../../../../src/config/sources/environment.js';
import { replacementNotice, variablesOf } from '../../../../src/library/embed/variables.js';

const server = { port: 7, url: 'redis://127.0.0.1:7', upstashUrl: undefined, upstashToken: 'token' };

it.each([
  ['KV_URL', 'rediss://default:secret@real', server.url],
  ['CELERY_BROKER_URL', 'redis://:secret@real:6379/2?ssl=true', `${server.url}/2`],
  ['SPRING_DATA_REDIS_HOST', 'real', '127.0.0.1'],
  ['REDISPORT', '6379', '7'],
  ['REDIS_ADDR', 'real:6379', '127.0.0.1:7'],
  ['REDIS_PASSWORD', 'secret', ''],
  ['REDIS_USERNAME', 'app', ''],
  ['UPSTASH_REDIS_REST_URL', 'https://real', ''],
  ['KV_REST_API_READ_ONLY_TOKEN', 'secret', ''],
  ['REDIS_EXPORTER_PORT', '9121', undefined],
  ['DATABASE_URL', 'postgres://real', undefined],
])('an inherited %s of %s becomes %j', (name, inherited, value) => {
  expect(variablesOf(server, { [name]: inherited })[name]).toBe(value);
});

it.each([
  [{ REDIS_URL: 'redis://localhost:6380' }, true],
  [{ QUEUE_URL: 'redis://localhost:6379/2' }, true],
  [{ REDIS_URL: 'redis://localhost:6379', REDIS_HOST: 'localhost', REDIS_PORT: '6379' }, false],
  [{ REDIS_URL: server.url, KV_URL: '' }, false],
  [{ REDIS_URL: 'redis://real', RINGSHARD_REPLACE: '*' }, false],
])('replacing %j is worth a line: %s', (inherited, isSaid) => {
  expect(replacementNotice(variablesOf(server, inherited), inherited) !== undefined).toBe(isSaid);
});

it('a server that a test starts as a process ignores the lists of variables', () => {
  expect(readEnvironment({ RINGSHARD_KEEP: 'REDIS_URL', RINGSHARD_REPLACE: '*' }, () => '')).toEqual([]);
});
