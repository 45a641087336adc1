import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { ABSENT_COMMANDS, absentTopic } from '../../../../src/config/commands/absent.js';
import { commandByFullName } from '../../../../src/config/commands/table.js';

it('names no command that exists, and none twice', () => {
  const names = Object.values(ABSENT_COMMANDS).flatMap((topic) => topic.split(' '));
  expect(names.filter((name) => commandByFullName(name) !== undefined)).toEqual([]);
  expect(new Set(names).size).toBe(names.length);
});

it('knows every command of Redis and Valkey', () => {
  const file = new URL('../../../fixtures/commands-of-redis-8.8-and-valkey-9.1.txt', import.meta.url);
  const names = readFileSync(file, 'utf8').trim().split('\n');
  expect(names.length).toBeGreaterThan(400);
  const known = (name: string) => commandByFullName(name) || absentTopic(name);
  expect(names.filter((name) => !known(name))).toEqual([]);
});

it.each([
  ['VADD', 'vector sets'],
  ['function|nix', undefined],
  ['TS.ADD', 'time series'],
  ['module|load', 'modules'],
  ['ts', undefined],
  ['x.set', undefined],
  ['nix', undefined],
  ['get', undefined],
])('%s belongs to %s', (name, topic) => {
  expect(absentTopic(name)).toBe(topic);
});
