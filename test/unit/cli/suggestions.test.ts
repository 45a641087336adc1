/** Hints for typos and for other programs' flags. */
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { runCluster } from '../../../src/cli/cluster/main.js';
import { parseCommandLine } from '../../../src/cli/parse-command-line.js';
import { runTransfer } from '../../../src/cli/transfer/main.js';

const machine = { cores: 4, memoryBytes: 2 ** 33, directory: '/' };

function messageOf(line: string): string {
  const parsed = parseCommandLine(line.split(' '), {}, (path) => readFileSync(path, 'utf8'), machine);
  return parsed.kind === 'error' ? parsed.message : parsed.kind;
}

it.each([
  // Typos.
  ['--prot 7000', "unknown option '--prot' (did you mean --port?)"],
  ['-port 7000', "unknown option '-port' (did you mean --port?)"],
  ['sevre', "can't open config file 'sevre': no such file or directory (did you mean ringshard serve?)"],
  ['laod redis://127.0.0.1', "unknown command 'laod' (did you mean ringshard load?)"],
  // redis-server, redis-cli
  ['-p 7000', "unknown option '-p' (did you mean --port?)"],
  ['--port 7000 -a secret', "unknown option '-a' (did you mean --requirepass?)"],
  ['--host 0.0.0.0', "unknown option '--host' (did you mean --bind?)"],
  ['--config redis.conf', "unknown option '--config' (did you mean ringshard redis.conf?)"],
  ['server', "can't open config file 'server': no such file or directory (did you mean ringshard serve?)"],
  // memcached
  ['-m64', "unknown option '-m64' (did you mean --maxmemory?)"],
  ['-U 0 -p 11211', "unknown option '-U' (did you mean --memcached-udp-port?)"],
  ['--max-item-size 2m', "unknown option '--max-item-size' (did you mean --memcached-item-size-max?)"],
  // No similar name, or clearly a file name.
  ['--sentinel', "unknown option '--sentinel'"],
  ['-x', "unknown option '-x'"],
  ['start.conf', "can't open config file 'start.conf': no such file or directory"],
])('ringshard %s', (line, message) => expect(messageOf(line)).toBe(`ringshard: ${message}`));

it.each([
  ['statu', "unknown command 'statu' (did you mean status?)"],
  ['status --jsn', "unknown option '--jsn' (did you mean --json?)"],
  ['status -p 7000', "unknown option '-p' (did you mean --url redis://host:port?)"],
  ['status --tls-ca-cert-file ca.crt', "unknown option '--tls-ca-cert-file' (did you mean --cacert?)"],
])('ringshard cluster %s', async (line, message) => {
  let text = '';
  const code = await runCluster(line.split(' '), {}, { out: () => {}, error: (more) => (text += more) });
  expect([code, text]).toEqual([2, `ringshard cluster: ${message}\n`]);
});

it('ringshard import', async () => {
  let text = '';
  await runTransfer('import', ['--pasword', 'x', 'f'], {}, { out: () => {}, error: (more) => (text += more) });
  expect(text).toBe("ringshard import: unknown option '--pasword' (did you mean --password?)\n");
});
