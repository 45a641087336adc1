/** `ringshard load` as a process: exit codes, output, report files, Ctrl-C, compare. */
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { parseDocument } from '../../../src/cli/load/result/document.js';
import { RespServer } from '../../support/load/resp-server.js';
import { useStarted } from '../../support/load/started.js';
import { UdpServer } from '../../support/load/udp-server.js';
import { runProgram, ServerProcess } from '../../support/server-process.js';
import { waitFor } from '../../support/wait.js';

const started = useStarted();
const folder = mkdtempSync(join(tmpdir(), 'load-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));
const file = (name: string) => join(folder, name);
const urlOf = ({ port }: { readonly port: number }) => `redis://127.0.0.1:${port}`;
const run = (...args: readonly string[]) => runProgram(['load', ...args]);
const linesOf = (text: string) => text.trimEnd().split('\n');

describe('exit codes', () => {
  it('0, with all reports written', async () => {
    const server = await started(new RespServer());
    const files = ['json', 'hlog', 'html'].flatMap((kind) => [`--${kind}`, file(`good.${kind}`)]);
    const { code, output } = await run(urlOf(server), '-n', '500', '-c', '4', '--slo', 'errors<1%', ...files);
    expect(code).toBe(0);
    expect(output).toContain('errors<1%');
    const result = parseDocument(readFileSync(file('good.json'), 'utf8'), 'good.json');
    expect(result.totals).toMatchObject({ sent: 500, succeeded: 500 });
    expect(result.objectives).toMatchObject([{ met: true }]);
    expect(result).toMatchObject({ server: 'Redis 0.0.1', command: expect.stringContaining("-c 4 --slo 'errors<1%'") });
    expect(readFileSync(file('good.hlog'), 'utf8')).toContain('[Histogram log format version 1.3]');
    expect(readFileSync(file('good.html'), 'utf8')).toContain('</html>');
    expect(existsSync(file('good.json.tmp'))).toBe(false);
  });

  it('0 with a baseline, which the new result may replace; 1 before any request if it is missing', async () => {
    const server = await started(new RespServer());
    const args = [urlOf(server), '-n', '50', '-c', '2', '--json', file('good.json'), '--baseline'];
    const { code, output } = await run(...args, file('good.json'), '--html', file('both.html'));
    expect(code).toBe(0);
    expect(output).toMatch(/before +after +ratio/);
    expect(readFileSync(file('both.html'), 'utf8')).toMatch(/ -n 50 .*Against the earlier run.* -n 500 /s);
    expect(await run(...args, file('none.json'))).toMatchObject({ code: 1, output: '' });
  });

  it('99 when an objective is missed', async () => {
    const server = await started(new RespServer());
    const { code } = await run(urlOf(server), '-n', '500', '-c', '4', '--slo', 'throughput>1g', '-q');
    expect(code).toBe(99);
  });

  it('1 when it cannot connect, with a one-line message', async () => {
    const server = await started(new RespServer());
    await server.stop();
    const { code, output, errors } = await run(urlOf(server), '-q', '--json', file('refused.json'));
    expect(code).toBe(1);
    expect(linesOf(output + errors)).toHaveLength(1);
    expect(output).toMatch(/^FAILED: can't connect to .*: connection refused/);
    expect(parseDocument(readFileSync(file('refused.json'), 'utf8'), 'refused').end).toBe('failed');
  });

  it('1 when no request succeeds, without zero latencies', async () => {
    const server = await started(new RespServer());
    server.faults.errorEvery = 1;
    const { code, output } = await run(urlOf(server), '-n', '50', '-c', '2');
    expect(code).toBe(1);
    expect(linesOf(output)[0]).toMatch(/^FAILED: no request succeeded: ERR injected failure/);
    expect(output).not.toMatch(/p99 0 /);
  });

  it('1 when verification fails', async () => {
    const server = await started(new RespServer());
    server.faults.wrongEvery = 100;
    const { code, output } = await run(urlOf(server), '-n', '1000', '-c', '2', '-r', '10', '--verify', '-q');
    expect(code).toBe(1);
    expect(output).toMatch(/^WRONG REPLIES/);
  });

  it.each([
    [[], 'target'],
    [['ftp://127.0.0.1'], 'ftp'],
    [['redis://127.0.0.1', '-n', '5', '--duration', '1s'], '--duration'],
    [['compare', 'only-one.json'], ''],
  ])('2 for %j, in one line', async (args, word) => {
    const { code, output, errors } = await run(...args);
    expect(code).toBe(2);
    expect(output).toBe('');
    expect(linesOf(errors)).toHaveLength(1);
    expect(errors).toContain(word);
  });

  it('1 for an unwritable path, before anything is sent', async () => {
    const server = await started(new RespServer());
    const { code, errors } = await run(urlOf(server), '-n', '50', '--json', file('no/such/folder.json'));
    expect(code).toBe(1);
    expect(linesOf(errors)).toHaveLength(1);
    expect(server.accepted).toBe(0);
  });
});

/** Starts a run, sends SIGINT once `isReady` holds, and waits for the exit. */
async function interrupted(args: readonly string[], isReady: () => boolean) {
  // With this timeout, a run that waits for outstanding replies fails the test.
  const program = new ServerProcess(['load', ...args, '--timeout', '10m']);
  try {
    await waitFor(isReady);
    program.signal('SIGINT');
    const code = await program.exited;
    return { code, output: program.output, errors: program.errors };
  } finally {
    await program.kill();
  }
}

describe('Ctrl-C', () => {
  it.each([
    ['closed loop', []],
    ['open loop', ['--rate', '1000']],
  ])('%s: prints and writes the report so far', async (_name, loop) => {
    const server = await started(new RespServer());
    const json = file('interrupted.json');
    const { code, output } = await interrupted(
      [urlOf(server), '--warmup', '0', '-c', '2', '--json', json, ...loop],
      () => server.requests > 500,
    );
    expect(code).toBe(130);
    expect(linesOf(output)[0]).toMatch(/^(INTERRUPTED|INVALID): redis:/);
    const result = parseDocument(readFileSync(json, 'utf8'), json);
    expect(result.end).toBe('interrupted');
    expect(result.totals.succeeded).toBeGreaterThan(400);
    expect(result.totals.sent).toBe(result.totals.succeeded + result.totals.failed);
  });

  it('in the middle of a stall', async () => {
    const server = await started(new RespServer());
    Object.assign(server.faults, { stall: 20_000, stallAfter: 200 });
    const { code, output } = await interrupted(
      [urlOf(server), '--warmup', '0', '-c', '2'],
      () => server.requests >= 200,
    );
    expect(code).toBe(130);
    expect(output).toMatch(/^INTERRUPTED/);
  });

  it('in the warm-up', async () => {
    const server = await started(new RespServer());
    const args = [urlOf(server), '--warmup', '20s', '-c', '2'];
    const { code, output } = await interrupted(args, () => server.requests > 100);
    expect(code).toBe(130);
    expect(output).not.toBe('');
  });

  it('during a preload that gets no replies', async () => {
    const server = await started(new RespServer());
    server.faults.silent = true;
    const json = file('preload.json');
    const args = [urlOf(server), '--preload', '-c', '2', '--json', json, '-q'];
    const { code, output } = await interrupted(args, () => server.requests > 0);
    expect(code).toBe(130);
    expect(linesOf(output)).toHaveLength(1);
    expect(parseDocument(readFileSync(json, 'utf8'), json).end).toBe('interrupted');
  });

  it('during a handshake that gets no reply', async () => {
    const server = await started(new RespServer());
    server.ignoresSetup = true;
    const args = [urlOf(server), '--resp', '3', '-c', '2', '-q'];
    const { code } = await interrupted(args, () => server.accepted >= 4);
    expect(code).toBe(130);
  });

  it('a cluster that does not answer', async () => {
    const server = await started(new RespServer());
    server.faults.silent = true;
    const args = [`redis+cluster://127.0.0.1:${server.port}`, '-q'];
    const { code } = await interrupted(args, () => server.accepted >= 3);
    expect(code).toBe(130);
  });
});

describe('compare', () => {
  it('two runs are compared, in a table and a page', async () => {
    const server = await started(new RespServer());
    for (const name of ['a', 'b']) {
      await run(urlOf(server), '-n', '500', '-c', '2', '-q', '--json', file(`${name}.json`));
    }
    const page = file('compare.html');
    const { code, output } = await run('compare', file('a.json'), file('b.json'), '--html', page);
    expect(code).toBe(0);
    expect(output).toContain('p99');
    expect(readFileSync(page, 'utf8')).toContain('</html>');
    writeFileSync(file('bad.json'), '{"format":"ringshard-load","version":1}');
    const bad = await run('compare', file('a.json'), file('bad.json'));
    expect(bad.code).toBe(1);
    expect(linesOf(bad.errors)).toHaveLength(1);
    const none = await run('compare', file('a.json'), file('none.json'));
    expect(none).toMatchObject({ code: 1, errors: expect.stringContaining('no such file') });
  });

  it('UDP shows datagram statistics', async () => {
    const server = await started(new UdpServer());
    server.faults.loseEvery = 50;
    const { code, output } = await run(
      `memcached+udp://127.0.0.1:${server.port}`,
      '-n',
      '200',
      '-c',
      '2',
      '--timeout',
      '100ms',
    );
    expect(code).toBe(0);
    // On a busy machine more requests may time out.
    expect(Number(/200 sent, (\d+) lost/.exec(output)?.[1])).toBeGreaterThanOrEqual(4);
  });
});
