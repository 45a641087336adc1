/** A partitioned cluster whose links use TLS. */
import { rmSync } from 'node:fs';
import { expect, onTestFinished, test } from 'vitest';
import { makeAuthority, writeFiles } from '../../support/certificates.js';
import { freePort } from '../../support/free-port.js';
import { ask } from '../../support/groups.js';
import { Growing, untilStatus } from '../../support/growing.js';
import { runTool } from '../../support/saving-servers.js';

test('forwards short and long replies of several clients at once', async () => {
  const authority = await makeAuthority();
  const { cert, key } = await authority.issue('node');
  const files = writeFiles({ 'ca.crt': authority.cert, 'node.crt': cert, 'node.key': key });
  const cluster = new Growing();
  onTestFinished(async () => {
    await cluster.end();
    rmSync(files.folder, { recursive: true, force: true });
  });
  const options = {
    'cluster-balance': 'no',
    'tls-cluster': 'yes',
    'tls-cert-file': files.path('node.crt'),
    'tls-key-file': files.path('node.key'),
    'tls-ca-cert-file': files.path('ca.crt'),
  };
  const port = await freePort();
  const owner = await cluster.start('owner', { ...options, 'tls-port': port, replicas: 1 });
  const other = await cluster.start('other', { ...options, 'tls-port': await freePort(), join: `127.0.0.1:${port}` });
  await untilStatus(other, ({ groups }) => groups.length === 2);
  await other.ready();
  const values = [1, 5000, 70_000, 1_000_000].map((length) => ''.padEnd(length, `${length} bytes, `));
  await Promise.all(values.map((value, i) => ask(other, 'SET', `key${i}`, value)));
  for (const node of [owner, other]) {
    expect(await Promise.all(values.map((_, i) => ask(node, 'GET', `key${i}`)))).toEqual(values);
  }
  const script = "return redis.call('get', KEYS[1])";
  expect(await Promise.all(values.map((_, i) => ask(other, 'EVAL', script, '1', `key${i}`)))).toEqual(values);
  // The nodes also have plain ports, which a backup over TLS must not take.
  const tls = ['--insecure', '--cert', files.path('node.crt'), '--key', files.path('node.key')];
  expect(await runTool('backup', `rediss://127.0.0.1:${port}`, files.path('backup'), ...tls)).toMatch(
    /^0 backed up 4 keys/,
  );
});
