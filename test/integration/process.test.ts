/** The server as a process: its title, stray signals, and flags of Node.js that reach its threads. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { folderOf } from '../support/load/folders.js';
import { ServerProcess } from '../support/server-process.js';
import { useServers } from '../support/servers.js';
import { waitFor } from '../support/wait.js';

const servers = useServers();
const listed = ({ pid }: ServerProcess) => readFileSync(`/proc/${pid}/cmdline`, 'utf8').replaceAll('\0', ' ').trim();

describe('the process list', () => {
  it('has a title in place of the arguments', async () => {
    const server = await servers.start({ requirepass: 'hunter2', 'cluster-secret': 'hunter2-hunter2-hunter2' });
    expect(listed(server)).toBe('ringshard 127.0.0.1:0');
    const client = await servers.open(server);
    await client.call('AUTH', 'hunter2');
    expect(await client.call('CONFIG', 'SET', 'proc-title-template', 'sessions {title} {tls-port}')).toBe('OK');
    expect(listed(server)).toBe('sessions ringshard 0');
  });

  it('keeps the arguments with set-proc-title no', async () => {
    expect(listed(await servers.start({ 'set-proc-title': 'no' }))).toContain('--set-proc-title no');
  });

  it("has no password of a tool's URL", async () => {
    const server = await servers.start({ requirepass: 'hunter2' });
    const tool = new ServerProcess([
      'load',
      `redis://:hunter2@127.0.0.1:${server.port}`,
      '--rate',
      '10',
      '--duration',
      '1h',
    ]);
    servers.later(() => tool.kill());
    await waitFor(() => listed(tool) === 'ringshard load');
  });
});

describe('signals', () => {
  it('that mean nothing open no debugger, and end no server', async () => {
    const server = await servers.start({}, { env: { NODE_OPTIONS: '--inspect-port=127.0.0.1:0' } });
    const client = await servers.open(server);
    for (const signal of ['SIGUSR1', 'SIGUSR2', 'SIGHUP', 'SIGALRM', 'SIGVTALRM', 'SIGIO', 'SIGSTKFLT'] as const) {
      server.signal(signal);
      expect(await client.call('PING'), signal).toBe('PONG');
    }
    server.signal('SIGTERM');
    expect([await server.exited, server.errors]).toEqual([0, '']);
  });

  it.each(['SIGQUIT', 'SIGPWR', 'SIGXCPU'] as const)('%s stops the server with its save', async (signal) => {
    const options = { dir: folderOf({}), save: '3600 1' };
    const server = await servers.start(options);
    await (await servers.open(server)).call('SET', 'cart', 'tea');
    server.signal(signal);
    expect(await server.exited).toBe(0);
    expect(await (await servers.open(await servers.start(options))).call('GET', 'cart')).toBe('tea');
  });
});

describe('flags of Node.js', () => {
  it.each(['--import', '--require'])('threads work under --watch with %s', async (flag) => {
    const dir = folderOf({ 'preload.cjs': '' });
    // The watcher gives its child this variable. Without the watcher, the test owns the only process.
    const launch = {
      node: [process.execPath, flag, join(dir, 'preload.cjs')],
      env: { WATCH_REPORT_DEPENDENCIES: '1' },
    };
    const client = await servers.open(await servers.start({ dir }, launch));
    expect(await client.call('EVAL', 'for i = 1, 2e7 do end return 1', 0)).toBe(1);
    expect(await client.call('FUNCTION', 'LOAD', "#!lua name=a\nredis.register_function('b', function() end)")).toBe(
      'a',
    );
    expect(await client.call('SAVE')).toBe('OK');
  });

  it('under --permission, a server with save points refuses to start, and one without serves', async () => {
    const dir = folderOf({});
    const node = [
      process.execPath,
      '--permission',
      '--allow-net',
      '--allow-worker',
      '--allow-fs-read=*',
      `--allow-fs-write=${dir}`,
    ];
    await expect(servers.start({ dir, save: '60 1' }, { node })).rejects.toThrow(
      /no file can be saved.*Permission Model/,
    );
    const client = await servers.open(await servers.start({ dir }, { node }));
    expect(await client.call('SET', 'a', 1)).toBe('OK');
    expect(await client.call('SAVE')).toMatch(/^-ERR/);
  });
});
