/** Relative file options resolve against `dir`. */
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { expect, it } from 'vitest';
import { makeAuthority } from '../support/certificates.js';
import { runProgram, ServerProcess } from '../support/server-process.js';
import { useServers } from '../support/servers.js';
import { waitFor } from '../support/wait.js';

const servers = useServers();

it('resolves the log file, pid file, ACL file, certificates and keys against dir', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'ringshard-'));
  servers.later(() => rmSync(folder, { recursive: true }));
  const dir = join(folder, 'data');
  mkdirSync(join(dir, 'ca'), { recursive: true });
  const authority = await makeAuthority();
  const { cert, key } = await authority.issue('server');
  const files = {
    'tls.crt': cert,
    'tls.key': key,
    'ca/ca.crt': authority.cert,
    'users.acl': 'user default on >pw ~* +@all',
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(dir, name), text);
  const conf = [
    `dir ${dir}\npidfile server.pid\nlogfile server.log\naclfile users.acl\nsave ""\nport 0\nbind 127.0.0.1\nshards 1`,
    'tls-port any\ntls-cert-file tls.crt\ntls-key-file tls.key\ntls-ca-cert-dir ca\nhttp-port 0\nmemcached-port 0',
  ];
  writeFileSync(join(folder, 'redis.conf'), conf.join('\n'));
  // The ready line goes to the log file, so poll that.
  const server = new ServerProcess([join(folder, 'redis.conf')]);
  servers.later(() => server.kill());
  const log = join(dir, 'server.log');
  await waitFor(() => server.hasExited || (existsSync(log) && readFileSync(log, 'utf8').includes('Ready to accept')));
  expect([server.output, server.errors]).toEqual(['', '']);
  expect(readFileSync(join(dir, 'server.pid'), 'utf8')).toBe(`${server.pid}\n`);
  expect(readFileSync(log, 'utf8')).toMatch(/\(TLS\)/);
  server.signal('SIGTERM');
  expect(await server.exited).toBe(0);
  expect(existsSync(join(dir, 'server.pid'))).toBe(false);
});

it.each(['--aclfile', '--include'])('names the file of %s that is only in the working directory', async (flag) => {
  const dir = mkdtempSync(join(tmpdir(), 'ringshard-'));
  servers.later(() => rmSync(dir, { recursive: true }));
  const { code, output, errors } = await runProgram(['--port', 'any', '--dir', dir, flag, 'LICENSE']);
  expect(code).not.toBe(0);
  expect(output + errors).toContain(`${join(dir, 'LICENSE')} does not exist, but ${resolve('LICENSE')} does`);
});
