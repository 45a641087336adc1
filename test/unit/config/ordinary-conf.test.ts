/**
 * Typical Redis and Valkey config files from packages, container images and operators load, with nothing silently
 * ignored.
 */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { parseCommandLine } from '../../../src/cli/parse-command-line.js';
import { textOfBytes } from '../../../src/config/index.js';

const machine = { cores: 5, memoryBytes: 8 * 1024 ** 3, directory: '/data' };
const folders: string[] = [];
afterEach(() => {
  for (const folder of folders.splice(0)) rmSync(folder, { recursive: true });
});

/** Creates a temporary directory with these files. Names may include subdirectories. */
function folderOf(files: Readonly<Record<string, string | Buffer>>): string {
  const folder = mkdtempSync(join(tmpdir(), 'ringshard-conf-'));
  folders.push(folder);
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(join(folder, name, '..'), { recursive: true });
    writeFileSync(join(folder, name), content);
  }
  return folder;
}

function start(args: readonly string[], environment: Readonly<Record<string, string>> = {}) {
  const line = parseCommandLine(args, environment, (path) => textOfBytes(readFileSync(path)), machine);
  if (line.kind !== 'serve') throw new Error(line.kind === 'error' ? line.message : line.kind);
  return line;
}

function startWith(text: string, ...flags: readonly string[]) {
  return start([join(folderOf({ 'redis.conf': text }), 'redis.conf'), ...flags]);
}

describe('packaged config files', () => {
  it.each([
    ['Debian', 'daemonize yes\ncrash-log-enabled yes\nalways-show-logo no'],
    ['a systemd unit', 'supervised systemd\nsyslog-enabled no'],
    ['Valkey 8', 'dual-channel-replication-enabled no\nrepl-diskless-load flush-before-load\nreplica-priority 50'],
    ['Valkey 9', 'rdma-bind 10.0.0.1 10.0.0.2\nmptcp no\ntls-auth-clients-user off\ncluster-databases 1'],
    ['Redis 8', 'loadmodule /usr/local/lib/redis/modules/redisearch.so\nsearch-workers 4\nts-encoding COMPRESSED'],
    ['Redis 6', 'list-max-ziplist-entries 512\nlua-replicate-commands yes\ngopher-enabled no'],
  ])('%s: each line without effect is named', (_, text) => {
    const { warnings } = startWith(text);
    const names = text.split('\n').map((line) => line.split(' ')[0]);
    expect(warnings.at(-1)).toBe(`These options of Redis have no effect here: ${names.join(', ')}`);
  });

  it('a default scorer that only Redis has is refused', () => {
    expect(() => startWith('search-default-scorer TFIDF')).toThrow('only BM25STD can be the default');
  });

  it('a bare CR ends a line, and so a comment', () => {
    const { config } = startWith('# mine\rport 7000\r\rrequirepass secret\r');
    expect([config.port, config.requirepass]).toEqual([7000, 'secret']);
    expect(() => startWith('# mine\r\r\nport 1\rnonsense')).toThrow(":3: 'nonsense'");
  });

  it('Valkey 9 has new names for old options', () => {
    const { config, warnings } = startWith('commandlog-execution-slower-than 7\ncommandlog-slow-execution-max-len 8');
    expect([config.slowlogLogSlowerThan, config.slowlogMaxLen, warnings]).toEqual([7, 8, []]);
  });

  it('daemonize yes gets its own warning, and a flag overrides it', () => {
    expect(startWith('daemonize yes').warnings[0]).toMatch(/^daemonize yes: the server stays in the foreground/);
    expect(startWith('daemonize yes', '--daemonize', 'no').warnings).toHaveLength(1);
    expect(() => startWith('', '--daemonize', 'yes')).toThrow('--daemonize yes: the server stays in the foreground');
  });

  it('refuses to be supervised by a systemd that waits for a notification', () => {
    vi.stubEnv('NOTIFY_SOCKET', '/run/systemd/notify');
    onTestFinished(() => void vi.unstubAllEnvs());
    for (const by of ['systemd', 'auto']) expect(() => startWith(`supervised ${by}`)).toThrow('Type=exec');
    expect(startWith('supervised no').config.supervised).toBe('no');
  });

  const CLUSTER = 'join 10.0.0.1:1,10.0.0.2:1,10.0.0.3:1';

  it.each([
    ['databases 65', ''],
    ['proto-max-args 15', ''],
    ['socket-mark-id 7', ''],
    ['client-default-resp 3', ''],
    ['maxmemory-clients 5%', ''],
    ['syslog-enabled yes', ''],
    ['server-cpulist 0-3', ''],
    ['oom-score-adj yes', ''],
    ['locale-collate de_DE.UTF-8', ''],
    ['unixsocketgroup www-data', ''],
    ['tls-auto-reload-interval 3600', ''],
    ['stream-idmp-duration 600', ''],
    ['import-mode yes', ''],
    ['bf-error-rate 0.0001', ''],
    ['search-default-dialect 2', ''],
    ['min-replicas-to-write 1', ''],
    ['min-replicas-to-write 2', CLUSTER],
    ['min-replicas-to-write 1', `${CLUSTER}\nreplicas 1`],
    ['min-replicas-to-write 1', `${CLUSTER}\nwrite-quorum 1`],
    ['tls-replication yes', CLUSTER],
    ['replica-priority 0', CLUSTER],
    ['cluster-replica-no-failover yes', CLUSTER],
    ['bind-source-addr 10.0.0.1', CLUSTER],
    ['cluster-announce-bus-port 31000', CLUSTER],
    ['cluster-databases 32', CLUSTER],
  ])('refuses %s, which would not be honoured beside %j', (line, others) => {
    expect(() => startWith(others)).not.toThrow();
    expect(() => startWith(`${line}\n${others}`)).toThrow(new RegExp(`:1: .*${line.split(' ')[0]}`));
  });

  it.each([
    'databases 64\nlocale-collate C.UTF-8\nbf-error-rate 0.01\nlog-timestamp-format legacy\nrdma-port 0',
    'replica-priority 0\ntls-replication yes\nbind-source-addr 10.0.0.1',
    `min-replicas-to-write 1\n${CLUSTER}`,
  ])('accepts %j, which is honoured or cannot matter', (text) => {
    expect(() => startWith(text)).not.toThrow();
  });

  it('an unsupported value is allowed in the file if a flag overrides it', () => {
    expect(() => startWith('replicaof 10.0.0.1 6379')).toThrow('replication from a Redis master is not supported');
    expect(startWith('replicaof 10.0.0.1 6379', '--replicaof', 'no', 'one').config.replicaof).toBe('');
  });
});

describe('security settings', () => {
  it.each([
    ['loadmodule /opt/valkey_ldap.so', 'modules are not supported'],
    ['tls-auth-clients-user CN', 'certificates do not tell here which user a client is'],
    ['rename-command FLUSHALL', 'wrong number of arguments'],
    ['port 0\nunixsocket /run/redis.sock\ncluster-enabled yes', 'a node of a cluster needs a port'],
  ])('%s is refused', (text, message) => {
    expect(() => startWith(text)).toThrow(message);
  });

  it('a renamed command is disabled, and its new name is not logged', () => {
    const { config, warnings } = startWith('rename-command FLUSHALL ""\nrename-command CONFIG b840fc02');
    expect(config.renameCommand).toEqual([
      ['FLUSHALL', ''],
      ['CONFIG', 'b840fc02'],
    ]);
    expect(warnings).toEqual(['rename-command ...: no command has another name here: CONFIG is off']);
  });
});

describe('include', () => {
  it('takes all files that match, in order, and may match none', () => {
    const folder = folderOf({
      'conf.d/20-b.conf': 'port 20\ntimeout 1',
      'conf.d/10-a.conf': 'port 10\ntimeout 2',
      'conf.d/.hidden.conf': 'port 30',
      'conf.d/30-c.txt': 'port 40',
    });
    writeFileSync(join(folder, 'a.conf'), `include ${folder}/conf.d/*.conf\ninclude ${folder}/*/none-*.conf`);
    expect(start([join(folder, 'a.conf')]).config).toMatchObject({ port: 20, timeout: 1 });
    writeFileSync(join(folder, 'b.conf'), `include ${folder}/con?.[a-e]/10*\n`);
    expect(start([join(folder, 'b.conf')]).config.port).toBe(10);
  });

  it('does not take the name of a matched folder for a pattern', () => {
    const folder = folderOf({ 'site[1]/a.conf': 'port 10' });
    expect(startWith(`include ${join(folder, 'site*', '*.conf')}`).config.port).toBe(10);
  });

  it('resolves a plain path against a preceding `dir`, and reports a missing file', () => {
    const folder = folderOf({ 'more.conf': 'port 7' });
    writeFileSync(join(folder, 'a.conf'), `dir ${folder}\ninclude more.conf`);
    expect(start([join(folder, 'a.conf')]).config.port).toBe(7);
    expect(() => startWith(`include ${folder}/gone.conf`)).toThrow(`can't open config file '${folder}/gone.conf'`);
  });
});

it('resolves a password file against `dir` from any source', () => {
  const folder = folderOf({ secret: Buffer.from('\ufeffs3cret\r\n', 'utf16le'), 'a.conf': '' });
  const file = { RINGSHARD_PASSWORD_FILE: 'secret' };
  writeFileSync(join(folder, 'a.conf'), `dir ${folder}`);
  expect(start(['--dir', folder], file).config.requirepass).toBe('s3cret');
  expect(start([join(folder, 'a.conf')], file).config.requirepass).toBe('s3cret');
  expect(start([], { ...file, RINGSHARD_DIR: folder }).config.requirepass).toBe('s3cret');
  expect(() => start([], file)).toThrow("can't open 'secret' of RINGSHARD_PASSWORD_FILE: no such file");
});
