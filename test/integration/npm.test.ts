/** What happens to a server started by npm when npm exits. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { describe, expect, it } from 'vitest';
import { waitFor } from '../support/wait.js';

const SERVE = 'dist/main.js --port 0 --bind 127.0.0.1 --http-port 0 --memcached-port 0 --maxmemory 64mb --shards 1';
/** Mimics npm: runs the server in a shell, and forwards SIGTERM only to that shell. */
const NPM = `
  const { spawn } = require('node:child_process');
  const env = { ...process.env, npm_node_execpath: process.execPath };
  const shell = spawn('sh', ['-c', \`"$0" ${SERVE}; true\`, process.execPath], { stdio: 'inherit', env });
  process.on('SIGTERM', () => shell.kill('SIGTERM'));
  shell.on('exit', () => process.exit());
`;
const BY_NPX = { npm_package_name: 'app', npm_lifecycle_event: 'npx', npm_lifecycle_script: "'ringshard'" };
const BY_START = { npm_package_name: 'ringshard', npm_lifecycle_event: 'start' };
const OF_AN_APP = {
  npm_package_name: 'app',
  npm_lifecycle_event: 'dev',
  npm_lifecycle_script: 'tsc && ringshard -p 7',
};
const IN_BACKGROUND = { ...OF_AN_APP, npm_lifecycle_script: 'ringshard & node app.js' };

class Npm {
  readonly process: ChildProcess;
  output = '';
  /** The pipe closes with the last process that writes to it. */
  readonly closed: Promise<unknown>;

  /** In a process group of its own, as a shell starts it. */
  constructor(env: Readonly<Record<string, string>>) {
    const options = { env: { ...process.env, ...env }, detached: true } as const;
    this.process = spawn(process.execPath, ['-e', NPM], { ...options, stdio: ['ignore', 'pipe', 'inherit'] });
    this.process.stdout?.on('data', (text: Buffer) => {
      this.output += text.toString();
    });
    this.closed = once(this.process, 'close');
  }

  /** Signals the whole process group, as a terminal does. */
  signalAll(signal: NodeJS.Signals): void {
    process.kill(-(this.process.pid as number), signal);
  }
}

async function started(env: Readonly<Record<string, string>>): Promise<Npm> {
  const npm = new Npm(env);
  await waitFor(() => npm.output.includes('Ready'), 100_000);
  return npm;
}

describe('a server that npm has started', () => {
  it.each([
    ['npx', 'SIGTERM', BY_NPX],
    ['npx', 'SIGKILL', BY_NPX],
    ['npm start', 'SIGTERM', BY_START],
    ['npm start', 'SIGKILL', BY_START],
    ["an application's script", 'SIGKILL', OF_AN_APP],
  ] as const)('exits with npm (%s, %s)', async (_, signal, env) => {
    const npm = await started(env);
    npm.process.kill(signal);
    await npm.closed;
    expect(npm.output).toMatch(/npm has ended: finishing what was received.*Bye/s);
  });

  it.each([
    ['a script has put it in the background', 'SIGKILL', IN_BACKGROUND],
    ['the terminal closes under nohup', 'SIGHUP', BY_NPX],
  ] as const)('keeps running when %s', async (_, signal, env) => {
    const npm = await started(env);
    const ended = once(npm.process, 'exit');
    if (signal === 'SIGHUP') npm.signalAll(signal);
    else npm.process.kill(signal);
    await ended;
    // Long enough for the server to notice that npm has exited.
    await new Promise((resolve) => setTimeout(resolve, 1500));
    npm.signalAll('SIGTERM');
    await npm.closed;
    expect(npm.output).toMatch(/Received SIGTERM: finishing what was received.*Bye/s);
    expect(npm.output).not.toContain('npm has ended');
  });
});
