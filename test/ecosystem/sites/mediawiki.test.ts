/** Debian's MediaWiki on SQLite and PHP's own web server. `npm run sites` installs it. */
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { Child } from '../../support/child.js';
import { pathOf } from '../../support/frameworks.js';
import { freePort } from '../../support/free-port.js';
import { isInstalled } from '../../support/installed.js';
import { closing } from '../library.js';
import { type Browser, browserAt } from './browser.js';
import { checkDeploy, LONG, type User } from './deploy.js';

const MEDIAWIKI = pathOf('.cache/mediawiki');
const PASSWORD = 'password-of-the-tests';

const php = (args: string[], env = {}) => closing(new Child('php', args, { cwd: MEDIAWIKI, env }), (one) => one.kill());

async function maintain(script: string, args: string[], env = {}): Promise<void> {
  const child = php([`maintenance/${script}.php`, ...args], env);
  expect(await child.exited, child.text).toBe(0);
}

/** The user edits `edited`, and looks for the result on `viewed`. */
async function logIn(browser: Browser, name: string, edited: string, viewed: string): Promise<User> {
  const api = async (form: Record<string, string>) => JSON.parse(await browser('/api.php?format=json', form));
  const tokens = async (type: string) => (await api({ action: 'query', meta: 'tokens', type })).query.tokens;
  // Without "keep me logged in", whose cookie would silently replace a lost session.
  const login = { action: 'clientlogin', username: name, password: PASSWORD, loginreturnurl: 'http://127.0.0.1/' };
  expect(await api({ ...login, ...(await tokens('login')) })).toMatchObject({ clientlogin: { status: 'PASS' } });
  const { csrftoken: token } = await tokens('csrf');
  const save = async (title: string, text: string) => {
    const reply = await api({ action: 'edit', assertuser: name, title, text, token });
    expect(reply.edit?.result, JSON.stringify(reply)).toBe('Success');
  };
  await save(viewed, 'An article.');
  return {
    name,
    edit: (version) => save(edited, `${name} wrote version ${version}.`),
    async view() {
      const html = await browser(`/index.php?title=${viewed}`);
      return {
        user: /"wgUserName":\s*"(\w+)"/.exec(html)?.[1],
        versions: [...html.matchAll(new RegExp(`${name} wrote version (\\d+)`, 'g'))].map((match) => Number(match[1])),
        rendering: /"testRendering":\s*"(\w+)"/.exec(html)?.[1],
      };
    },
  };
}

it.skipIf(!existsSync(MEDIAWIKI) || !isInstalled('php'))('MediaWiki works through rolling restarts', LONG, async () => {
  const folder = closing(mkdtempSync(join(tmpdir(), 'ringshard-wiki-')), (path) => rmSync(path, { recursive: true }));
  const errors = join(folder, 'errors.log');
  writeFileSync(errors, '');
  const port = await freePort();
  const places = [`--dbpath=${folder}`, `--confpath=${folder}`, `--server=http://127.0.0.1:${port}`, '--scriptpath='];
  await maintain('install', [...places, '--dbtype=sqlite', '--skins=Vector', `--pass=${PASSWORD}`, 'Wiki', 'Ada']);

  await checkDeploy(async (cachePort) => {
    const env = { MW_CONFIG_FILE: pathOf('test/fixtures/sites/wiki.php'), FOLDER: folder, CACHE_PORT: `${cachePort}` };
    await maintain('createAndPromote', ['Bob', PASSWORD], env);
    await php(['-d', 'max_execution_time=0', '-S', `127.0.0.1:${port}`], env).started(port, 'PHP');
    return [
      // MediaWiki checks a cached article against its database, but trusts the cache for a message such as this.
      await logIn(browserAt(port), 'Ada', 'MediaWiki:Tagline', 'First'),
      await logIn(browserAt(port), 'Bob', 'Second', 'Second'),
    ];
  }).finally(() => expect.soft(readFileSync(errors, 'utf8'), 'errors that MediaWiki has swallowed').toBe(''));
});
