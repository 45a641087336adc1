/** Programs written against earlier releases must keep working unchanged. */
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it, onTestFinished } from 'vitest';
import { freePort } from '../support/free-port.js';
import { CHECK_MS, runCheck } from './run-check.js';

const PROGRAMS = new URL('./programs/', import.meta.url);
const PRELOAD = fileURLToPath(new URL('./own-ports.cjs', import.meta.url));
const PORTS = 20;

/** A folder of ports for own-ports.cjs. */
async function offerPorts(): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), 'ringshard-ports-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (let i = 0; i < PORTS; i++) writeFileSync(join(folder, String(await freePort())), '');
  return folder;
}

it.each(readdirSync(PROGRAMS))('%s works', { timeout: CHECK_MS }, async (name) => {
  const program = new URL(name, PROGRAMS);
  const ports = await offerPorts();
  const { code, said } = await runCheck(program, [], {
    NODE_OPTIONS: `${process.env.NODE_OPTIONS ?? ''} --require ${JSON.stringify(PRELOAD)}`,
    RELEASED_PROGRAM: fileURLToPath(program),
    RELEASED_PORTS: ports,
  });
  expect({ code, said }, said).toEqual({ code: 0, said: expect.stringContaining('works') });
  expect(readdirSync(ports).length < PORTS, 'whether it took ports').toBe(
    readFileSync(program, 'utf8').includes('.listen(0,'),
  );
});
