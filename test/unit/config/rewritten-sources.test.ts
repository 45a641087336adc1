/** After CONFIG REWRITE, a start with the same files and variables has the same options and users. */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import type { User } from '../../../src/acceptor/acl/user.js';
import { Users } from '../../../src/acceptor/acl/users.js';
import { atOnce, Slices } from '../../../src/acceptor/scheduling/slices.js';
import { parseCommandLine } from '../../../src/cli/parse-command-line.js';
import { LiveConfig } from '../../../src/config/index.js';

const folder = mkdtempSync(join(tmpdir(), 'ringshard-rewritten-'));
const [main, included] = [join(folder, 'main.conf'), join(folder, 'included.conf')];
const INCLUDE = `include ${JSON.stringify(included)}`;
afterAll(() => rmSync(folder, { recursive: true }));

function write(mainLines: readonly string[], includedLines: readonly string[] = []): void {
  writeFileSync(main, `${mainLines.join('\n')}\n`);
  writeFileSync(included, includedLines.join('\n'));
}

function start(environment: Record<string, string> = {}) {
  const line = parseCommandLine([main], environment);
  if (line.kind !== 'serve') throw new Error(line.kind === 'error' ? line.message : line.kind);
  const config = new LiveConfig(line.config, line);
  const users = new Users(config);
  config.describe('user', (elsewhere) => users.lines(elsewhere.flat()));
  return {
    config,
    users,
    setUser: (name: string, ...rules: string[]) => users.put(atOnce(users.draft(name, rules)) as User),
    rewrite: () => config.rewrite(new Slices()),
    state: () => [config.get(['*']), config.current.renameCommand, [...users.describe()]],
  };
}

const mainText = (): string => readFileSync(main, 'utf8');

it.each([
  ['timeout', ['1', '2'], ['3', '0', '2']],
  ['save', ['1 1', '2 2'], ['3 3 4 4', '', '1 1 2 2']],
  ['database-maxmemory', ['1 1mb', '2 2mb'], ['3 3mb', '']],
])('overrides the %s of an included file', async (name, [own, theirs], values) => {
  const line = `${name} ${own}`;
  for (const lines of [[INCLUDE], [line, INCLUDE], [INCLUDE, line]]) {
    write(lines, [`${name} ${theirs}`]);
    const server = start();
    for (const value of values) {
      server.config.set([[name, value]]);
      await server.rewrite();
      expect(start().state(), `${lines}: ${value}`).toEqual(server.state());
    }
  }
});

it('copies nothing from included files, and no secret from the environment', async () => {
  write([INCLUDE], ['requirepass hidden', 'user included on >a', 'save 1 1', 'rename-command KEYS ""']);
  const environment = { RINGSHARD_CLUSTER_SECRET: 'a-long-and-hidden-text', RINGSHARD_USER: 'variable on >b' };
  const server = start(environment);
  server.setUser('added', 'on');
  await server.rewrite();
  expect(mainText().split('\n').slice(2)).toEqual([expect.stringMatching(/^user added on /), '']);
  expect(start(environment).state()).toEqual(server.state());
  server.config.set([['cluster-secret', 'another-long-secret']]);
  await server.rewrite();
  expect(start().config.current.clusterSecret).toBe('another-long-secret');
});

it('fails if a user of an included file was changed or deleted', async () => {
  write([INCLUDE], ['user alice on >a']);
  const [changed, deleted] = [start(), start()];
  changed.setUser('alice', 'off');
  deleted.users.delete('alice');
  for (const { rewrite } of [changed, deleted]) await expect(rewrite()).rejects.toThrow("the user 'alice' has changed");
  expect(mainText()).toBe(`${INCLUDE}\n`);
});

it.each([[[]], [['requirepass first']]])(
  'keeps a password that ACL SETUSER gave the default user: %j',
  async (lines) => {
    write(lines);
    const server = start();
    server.setUser('default', '>second');
    await server.rewrite();
    expect(start().state()).toEqual(server.state());
  },
);

it.each([['nopass'], ['resetpass >second']])('fails rather than bring back requirepass after %s', async (rules) => {
  write(['requirepass first']);
  const server = start();
  server.setUser('default', ...rules.split(' '));
  await expect(server.rewrite()).rejects.toThrow('requirepass is set');
  expect(mainText()).toBe('requirepass first\n');
});

it('lets a later start change the password, or refuses that start', async () => {
  write(['user alice on >a']);
  const server = start({ RINGSHARD_PASSWORD: 'old' });
  await server.rewrite();
  const user = start({ RINGSHARD_PASSWORD: 'new' }).users.default;
  expect(['old', 'new'].map((password) => user.accepts(Buffer.from(password)))).toEqual([false, true]);
  server.setUser('default', '-keys');
  await server.rewrite();
  expect(() => start({ RINGSHARD_PASSWORD: 'new' })).toThrow('requirepass is set');
});
