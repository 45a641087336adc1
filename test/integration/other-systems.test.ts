/** What macOS, NFS and Windows do differently, imitated on this system. test/windows has the tests for Windows itself. */
import { mkdirSync, mkdtempSync, readdirSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { runProgram, ServerProcess } from '../support/server-process.js';
import { useServers } from '../support/servers.js';
import { waitFor } from '../support/wait.js';

const servers = useServers();
const FILES = ['.DS_Store', '._000000000001.log', '.nfs00000000000a1b2c00000001', 'Thumbs.db', 'desktop.ini'];
const FOLDERS = ['lost+found', '.snapshot', '@eaDir', 'System Volume Information'];

function newDirectory(): string {
  const dir = mkdtempSync(join(tmpdir(), 'ringshard-systems-'));
  servers.later(() => rmSync(dir, { recursive: true, force: true }));
  return dir;
}

/** Clutters a directory and all below it. */
function clutter(dir: string): void {
  const paths = ['', ...readdirSync(dir, { recursive: true, encoding: 'utf8' })].map((name) => join(dir, name));
  for (const folder of paths.filter((path) => statSync(path).isDirectory())) {
    for (const name of FILES) writeFileSync(join(folder, name), 'x');
    for (const name of FOLDERS) mkdirSync(join(folder, name));
  }
}

/** The runtime for a process that runs `code` first, in its main thread. */
function preloading(code: string): string[] {
  const file = join(newDirectory(), 'preload.cjs');
  writeFileSync(file, `const fs = require('node:fs'); if (require('node:worker_threads').isMainThread) { ${code} }`);
  return [process.execPath, '--require', file];
}

describe("the system's own files", () => {
  it('are ignored beside the log and the leaderless database', async () => {
    const options = { dir: newDirectory(), appendonly: 'yes', appendfsync: 'always', 'leaderless-database': 1 };
    const first = await servers.start(options);
    const writer = await servers.open(first);
    for (const database of [0, 1]) {
      await writer.call('SELECT', database);
      await writer.call('SET', 'key', `in ${database}`);
    }
    await first.kill();
    clutter(options.dir);
    const reader = await servers.open(await servers.start(options));
    for (const database of [0, 1]) {
      await reader.call('SELECT', database);
      expect(await reader.call('GET', 'key')).toBe(`in ${database}`);
    }
  });

  it("do not include iCloud's stand-in for a segment, without which the log would seem empty", async () => {
    const dir = newDirectory();
    mkdirSync(join(dir, 'appendonlydir'));
    writeFileSync(join(dir, 'appendonlydir', '.000000000001.log.icloud'), 'x');
    await expect(servers.start({ dir, appendonly: 'yes' })).rejects.toThrow('.log.icloud: is no part of a log');
  });

  it('leave a directory empty enough for a backup', async () => {
    const [{ port }, backup] = [await servers.start({ dir: newDirectory() }), newDirectory()];
    clutter(backup);
    const args = ['backup', `redis://127.0.0.1:${port}`, backup];
    expect(await runProgram(args)).toMatchObject({ code: 0 });
    expect(await runProgram(args)).toMatchObject({ code: 1, errors: expect.stringContaining('is not empty') });
  });
});

it('without /proc, finds the limit on open files with one shell and no diagnostic report', async () => {
  const node = preloading(`const [{ readFileSync }, children] = [fs, require('node:child_process')];
    const { execSync } = children;
    fs.readFileSync = (path, ...rest) => readFileSync(path === '/proc/self/limits' ? '/none' : path, ...rest);
    children.execSync = (...args) => (console.log('shell'), execSync(...args));
    process.report.getReport = () => console.log('report');`);
  const program = `for (let i = 0; i < 2; i++) {
    const server = await require('ringshard').createServer({ onLog: (line) => console.log(/open files is \\d+/.exec(line)?.[0] ?? '') });
    await server.close();
  }`;
  const limited = ['sh', '-c', 'ulimit -n 321; exec "$@"', 'sh', ...node, '-e'];
  const child = new ServerProcess([], {}, limited, `(async () => { ${program} })()`);
  expect(await child.exited, child.errors).toBe(0);
  expect(child.output.trim().split(/\n+/)).toEqual(['shell', 'open files is 321', 'open files is 321']);
});

describe('a closed console of Windows', () => {
  // Without TEMP, Node.js would put its compile cache into the working directory.
  const AS_WINDOWS = `process.env.TEMP = require('node:os').tmpdir();
    Object.defineProperty(process, 'platform', { value: 'win32' });`;

  it('stops a server with a last save', async () => {
    const options = { dir: newDirectory(), save: '3600 1' };
    const server = await servers.start(options, { node: preloading(AS_WINDOWS) });
    await (await servers.open(server)).call('SET', 'key', 'value');
    server.signal('SIGHUP');
    await waitFor(() => server.hasExited);
    expect(await server.exited).toBe(0);
    expect(await (await servers.open(await servers.start(options))).call('GET', 'key')).toBe('value');
  });

  it('is not passed on by `ringshard run`, since the command gets it from the console', async () => {
    // The command outlives the signal, which the preload reports after the program's own listener has run.
    const seen = join(newDirectory(), 'seen');
    const node = preloading(`${AS_WINDOWS}
      process.on('SIGHUP', () => setImmediate(() => fs.writeFileSync(${JSON.stringify(seen)}, '')));`);
    const script = join(newDirectory(), 'command.cjs');
    const command = `process.kill(process.ppid, 'SIGHUP');
      setInterval(() => require('node:fs').existsSync(${JSON.stringify(seen)}) && process.exit(7), 10);`;
    writeFileSync(script, command);
    // On Windows, a program whose name has no such ending is started through cmd.exe.
    const program = join(newDirectory(), 'node.exe');
    symlinkSync(process.execPath, program);
    expect(await runProgram(['run', '--', program, script], {}, node)).toMatchObject({ code: 7, errors: '' });
  });
});
