/** `ringshard load --trace` as a process. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { expect, it } from 'vitest';
import { parseDocument } from '../../../src/cli/load/result/document.js';
import { FakeCluster } from '../../support/load/fake-cluster.js';
import { folderOf } from '../../support/load/folders.js';
import { RespServer } from '../../support/load/resp-server.js';
import { useStarted } from '../../support/load/started.js';
import { runProgram } from '../../support/server-process.js';

const started = useStarted();

function replay(url: string, folder: string, ...args: readonly string[]): ReturnType<typeof runProgram> {
  return runProgram(['load', url, '--trace', join(folder, 'trace'), '--timeout', '100s', ...args]);
}

/** Reads 500 keys in turn, of 10 bytes each. */
function lookups(count: number): string {
  return `key;size\r\n${Array.from({ length: count }, (_, i) => `key:${i % 500};10\r\n`).join('')}`;
}

it('replays gzipped CSV after a warm-up, and reports misses and missed bytes', async () => {
  const server = await started(new RespServer());
  const folder = folderOf({ trace: gzipSync(lookups(10_400)) });
  const [json, html] = [join(folder, 'json'), join(folder, 'html')];
  const url = `redis://127.0.0.1:${server.port}`;
  const { code, output } = await replay(url, folder, '--warmup-requests', '400', '--json', json, '--html', html);
  expect(code, output).toBe(0);
  expect(output).toMatch(/misses +1\.00 % \(100 of 10,000 reads\)\n +missed bytes +1\.00 %/);
  expect(parseDocument(readFileSync(json, 'utf8'), json)).toMatchObject({
    totals: { sent: 10_000, succeeded: 10_000, misses: 100, hitBytes: 99_000, missedBytes: 1000 },
    trace: { lines: 10_401 },
  });
  expect(readFileSync(html, 'utf8')).toContain('Missed bytes');
  expect(server.store.writes).toBe(500);
});

it('follows the slots of a cluster that move during the replay', async () => {
  const cluster = await started(new FakeCluster());
  const { first, second } = cluster;
  const folder = folderOf({ trace: lookups(5000) });
  // The first request arrives after the topology has been read.
  const get = first.store.get.bind(first.store);
  first.store.get = (key) => {
    cluster.border = 0;
    return get(key);
  };
  const { code, output } = await replay(`redis+cluster://127.0.0.1:${first.port}`, folder, '-c', '4');
  expect(code, output).toBe(0);
  expect(output).toMatch(/^get +5,000 .* 0 +0 %$/m);
  expect(first.redirected).toBeGreaterThan(0);
  expect(second.store.size).toBe(500);
});

it('replays MONITOR at its pace up to a malformed line, and fails with its number', async () => {
  const server = await started(new RespServer());
  const folder = folderOf({ trace: 'OK\n1.50 [0 c] "SET" "a" "\\xff"\n1.55 [0 c] "GET" "a"\n1.60 [0 c] "GET" "a\n' });
  const { code, output } = await replay(`redis://127.0.0.1:${server.port}`, folder, '-q');
  expect(code).toBe(1);
  expect(output).toMatch(/^FAILED: .*trace: line 4: a quote is not closed/);
  expect(server.store.hits).toBe(1);
  expect(server.store.get('a')).toEqual(Buffer.of(0xff));
  const refused = await replay(`memcached://127.0.0.1:${server.port}`, folder);
  expect(refused).toMatchObject({ code: 2, errors: expect.stringContaining('needs a redis://') });
});

it('orders the lines and chooses the columns as told, and does not wait for a time that cannot be right', async () => {
  const text = 'time,name,op,body_bytes_sent\n1700000000,a,get,1\n0,a,set,1\n';
  for (const [order, hits] of [
    ['time', 1],
    ['file', 0],
  ] as const) {
    const server = await started(new RespServer());
    const args = ['--order', order, '--columns', 'key=name', '--value-size', '7'];
    const { code, output } = await replay(`redis://127.0.0.1:${server.port}`, folderOf({ trace: text }), ...args);
    expect([code, server.store.hits, server.store.get('a')?.length], output).toEqual([0, hits, 7]);
  }
  const { port } = await started(new RespServer());
  const refused = await replay(`redis://127.0.0.1:${port}`, folderOf({ trace: 'key\na\n' }), '--columns', 'size=bytes');
  expect(refused.errors).toContain("no column 'bytes'");
});
