/** Mutual TLS between nodes: both sides need a certificate from the same CA. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { SecureContextOptions } from 'node:tls';
import { afterAll, afterEach, describe, expect, it } from 'vitest';
import { type TestNode, TestNodes } from '../../support/peers/nodes.js';
import { waitFor } from '../../support/wait.js';

const directory = mkdtempSync(join(tmpdir(), 'ringshard-peers-'));
const nodes = new TestNodes();
afterEach(() => nodes.end());
afterAll(() => rmSync(directory, { recursive: true }));

function hasOpenssl(): boolean {
  try {
    execFileSync('openssl', ['version'], { stdio: 'ignore' });
    return true;
  } catch {
    return false;
  }
}

/** A self-signed certificate. */
function certificate(name: string): SecureContextOptions {
  const [key, cert] = [join(directory, `${name}.key`), join(directory, `${name}.pem`)];
  const curve = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:prime256v1', '-nodes'];
  const output = ['-keyout', key, '-out', cert, '-days', '2', '-subj', `/CN=${name}`];
  execFileSync('openssl', ['req', '-x509', ...curve, ...output], { stdio: 'ignore' });
  return { key: readFileSync(key), cert: readFileSync(cert), ca: readFileSync(cert) };
}

describe.skipIf(!hasOpenssl())('nodes with TLS', () => {
  it('talk to each other', async () => {
    const [a, b] = (await nodes.mesh(['a', 'b'], { tls: certificate('one') })) as [TestNode, TestNode];
    a.heartbeat('b', 3);
    expect(a.peers.forward('b', [new Uint8Array(500_000).fill(1)])).toBe(true);
    await waitFor(() => b.ticksFrom('a').length === 1 && b.forwarded.length === 1);
    expect(Buffer.compare(b.forwarded[0]?.data[0] as Uint8Array, new Uint8Array(500_000).fill(1))).toBe(0);
  });

  it('reject peers with a missing or untrusted certificate', async () => {
    const a = await nodes.node('a', { tls: certificate('two') });
    const plain = await nodes.node('b');
    const other = await nodes.node('c', { tls: certificate('three') });
    for (const node of [plain, other]) node.peers.setPeers([{ id: 'a', address: a.address }]);
    a.peers.setPeers([{ id: 'b', address: plain.address }]);
    await waitFor(() =>
      [a, plain, other].every(({ lines }) => lines.some((line) => line.includes('can not be reached'))),
    );
    expect([a, plain, other].flatMap(({ changes, messages }) => [...changes, ...messages])).toEqual([]);
  });
});
