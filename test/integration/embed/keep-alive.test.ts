/** Programs that forget `close()`. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { freePort } from '../../support/free-port.js';

const LIBRARY = new URL('../../../dist/index.js', import.meta.url).href;
const folder = mkdtempSync(join(tmpdir(), 'ringshard-'));
afterAll(() => rmSync(folder, { recursive: true }));

/** Prints a line and exits if the process is still alive after 500 ms. */
const REPORT_IF_ALIVE = "setTimeout(() => { console.log('goes on'); process.exit(); }, 500).unref();";

/** Runs a program until it exits and returns its stdout. */
async function outputOf(program: string): Promise<string> {
  const text = `import { createServer } from ${JSON.stringify(LIBRARY)};\n${program}`;
  const file = join(folder, 'program.mjs');
  writeFileSync(file, text);
  const child = spawn(process.execPath, [file], {
    stdio: ['ignore', 'pipe', 'inherit'],
    timeout: 100_000,
  });
  let output = '';
  child.stdout.on('data', (bytes: Buffer) => {
    output += bytes.toString();
  });
  const [code] = await once(child, 'close');
  expect(code).toBe(0);
  return output;
}

const ASKED = 'const server = await createServer(); server.url;';

describe('a program that forgets to close its server', () => {
  it.each([
    [
      'uses only the in-process client',
      'const server = await createServer({ shards: 2 }); await server.client().set("a", 1);',
    ],
    [
      'enables every protocol',
      "await createServer({ httpPort: 'any', memcachedPort: 'any', memcachedUdpPort: 'any' });",
    ],
    ['is a test (Mocha, Jest)', `globalThis.describe = globalThis.it = () => {}; ${ASKED}`],
    ["is a test (Node's own runner)", `await import('node:test'); ${ASKED}`],
    ['has sent SHUTDOWN', `${ASKED} server.client().call('SHUTDOWN').catch(() => {});`],
  ])('exits when it %s', async (_, program) => {
    expect(await outputOf(program)).toBe('');
  });

  it.each([
    ['has chosen a port', async () => `await createServer({ port: ${await freePort()} });`],
    ['has read the server URL', async () => ASKED],
  ])('stays alive when it %s', async (_, program) => {
    expect(await outputOf(`${await program()}\n${REPORT_IF_ALIVE}`)).toBe('goes on\n');
  });

  it('still gets its replies', async () => {
    const program = `const client = (await createServer({ dispatch: 'ring' })).client();
      await client.call('CLIENT', 'PAUSE', 100);
      console.log(await client.call('ECHO', 'late'));`;
    expect(await outputOf(program)).toBe('late\n');
  });

  it('still has its data saved', async () => {
    const options = JSON.stringify({ dir: folder, save: '900 1' });
    await outputOf(`await (await createServer(${options})).client().set('a', 1);`);
    expect(readdirSync(folder)).toContain('dump.rdb');
  });
});
