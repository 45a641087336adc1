/**
 * `npm run sites`: installs PHP, Java, job queues, caches and clients of Redis from Debian, for test/ecosystem/sites. MediaWiki's
 * packages are only unpacked, because they depend on a web server, which Debian would start.
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { MEDIAWIKI } from './ci/programs.mjs';

const PACKAGES = [
  ...['php-cli', 'php-intl', 'php-mbstring', 'php-redis', 'php-sqlite3', 'php-xml'],
  ...['php-illuminate-queue', 'php-illuminate-redis'],
  ...['python3-django-redis', 'python3-redis', 'ruby-redis', 'default-jdk-headless'],
  ...['python3-celery', 'python3-django-cacheops', 'ruby-sidekiq'],
];

const run = (program, args, cwd) => execFileSync(program, args, { cwd, stdio: ['ignore', 'inherit', 'inherit'] });
const isInstalled = (name) => spawnSync('dpkg-query', ['--status', name]).stdout?.includes(' ok installed');

const missing = PACKAGES.filter((name) => !isInstalled(name));
// Its failure is harmless if the lists are recent enough.
if (missing.length > 0 || !existsSync(MEDIAWIKI)) spawnSync('apt-get', ['update', '-qq'], { stdio: 'inherit' });
if (missing.length > 0) run('apt-get', ['install', '-qq', '--no-install-recommends', ...missing]);

if (!existsSync(MEDIAWIKI)) {
  const folder = `${MEDIAWIKI}-packages`;
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder, { recursive: true });
  run('apt-get', ['download', '-qq', 'mediawiki', 'mediawiki-classes'], folder);
  for (const file of readdirSync(folder)) run('dpkg-deb', ['--extract', file, '.'], folder);
  const code = join(folder, 'usr/share/mediawiki');
  // These links would lead to the machine's own wiki, if it has one.
  for (const entry of readdirSync(code, { withFileTypes: true }))
    if (entry.isSymbolicLink()) rmSync(join(code, entry.name));
  renameSync(code, MEDIAWIKI);
  rmSync(folder, { recursive: true });
}
console.log('The sites and clients are installed.');
