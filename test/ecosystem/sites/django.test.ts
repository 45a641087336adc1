/** A small site on Debian's django-redis. `npm run sites` installs it. */
import { spawnSync } from 'node:child_process';
import { it } from 'vitest';
import { Child } from '../../support/child.js';
import { pathOf } from '../../support/frameworks.js';
import { freePort } from '../../support/free-port.js';
import { closing } from '../library.js';
import { browserAt } from './browser.js';
import { checkDeploy, LONG, type User } from './deploy.js';

/** Another Python on the PATH would not see Debian's packages. */
const PYTHON = '/usr/bin/python3';
const HAS_DJANGO = spawnSync(PYTHON, ['-c', 'import django_redis']).status === 0;

/** A user is named after the call with which edits reach the cache. */
async function logIn(port: number, name: string): Promise<User> {
  const browser = browserAt(port);
  await browser(`/login/${name}`, {});
  return {
    name,
    edit: (version) => browser(`/edit/${name}/${version}`, {}),
    view: async () => JSON.parse(await browser(`/view/${name}`)),
  };
}

it.skipIf(!HAS_DJANGO)('django-redis works through rolling restarts', LONG, () =>
  checkDeploy(async (cachePort) => {
    const port = await freePort();
    const site = new Child(PYTHON, [pathOf('test/fixtures/sites/django_site.py'), `${port}`, `${cachePort}`]);
    await closing(site, () => site.kill()).started(port, 'Django');
    return Promise.all(['set_many', 'delete_many', 'delete_pattern', 'incr'].map((name) => logIn(port, name)));
  }),
);
