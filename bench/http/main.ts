/** `npm run bench -- http`: GET over HTTP, compared with a minimal `node:http` server. See `--help`. */
import { fileURLToPath } from 'node:url';
import { Redis } from '@upstash/redis';
import { countText } from '../support/format.js';
import { lengthArgs, lengthText, runLoad } from '../support/load.js';
import { Metrics } from '../support/metrics.js';
import { cpuSeconds } from '../support/process-stats.js';
import { publish } from '../support/report.js';
import { type Measurement, measureLoads } from '../support/rounds.js';
import { runBenchmark } from '../support/run.js';
import { type RunningServer, ringshardCommand, type ServerCommand, withServer } from '../support/servers.js';
import { COMMAND_LINE, type Options } from './options.js';

const [BYTES, KEYS, CONNECTIONS] = [64, 1000, 50];
const OURS = 'ringshard';
const VALUE = 'x'.repeat(BYTES);
const TOKEN = 'bench';

interface Case {
  readonly name: string;
  /** What the bare server replies. */
  readonly constant: string;
  /** ringshard's options. */
  readonly options: readonly string[];
  readonly run: (server: RunningServer, options: Options) => Promise<Measurement>;
}

const CASES: readonly Case[] = [
  { name: 'GET of a key, keep-alive', constant: VALUE, options: ['--http-port', '{port}'], run: getKeys },
  {
    name: 'GET by @upstash/redis, not pipelined',
    constant: JSON.stringify({ result: VALUE }),
    options: ['--http-port', '0', '--upstash-port', '{port}', '--upstash-token', TOKEN],
    run: getWithUpstash,
  },
];

async function getKeys({ name, port, pid }: RunningServer, options: Options): Promise<Measurement> {
  const { result, serverCpuUs } = await runLoad(
    [
      ...[`http://127.0.0.1:${port}/v1/keys/{key}`, '--workload', 'get', '--keys', `${KEYS}`],
      ...['--data-size', `${BYTES}`, '--connections', `${CONNECTIONS}`],
      ...lengthArgs(options),
      ...(name === OURS ? ['--preload'] : []),
    ],
    pid,
  );
  return { perSecond: result.totals.succeeded / result.seconds, cpuUs: serverCpuUs };
}

/** A constant cannot answer pipelines of varying length, so each GET is a request. */
async function getWithUpstash({ port, pid }: RunningServer, { smoke, seconds, warmup }: Options): Promise<Measurement> {
  const redis = new Redis({ url: `http://127.0.0.1:${port}`, token: TOKEN, enableAutoPipelining: false, retry: false });
  await redis.mset(Object.fromEntries(Array.from({ length: KEYS }, (_, i) => [`key:${i}`, VALUE])));
  const getFor = async (duration: number): Promise<number> => {
    const until = performance.now() + duration * 1000;
    let count = 0;
    const loop = async () => {
      do {
        if ((await redis.get(`key:${count++ % KEYS}`)) !== VALUE) throw new Error('a GET returned another value');
      } while (!smoke && performance.now() < until);
    };
    await Promise.all(Array.from({ length: CONNECTIONS }, loop));
    return count;
  };
  await getFor(warmup);
  const [began, cpuBefore] = [performance.now(), cpuSeconds(pid)];
  const count = await getFor(seconds);
  const [ms, cpuAfter] = [performance.now() - began, cpuSeconds(pid)];
  const isKnown = cpuBefore !== undefined && cpuAfter !== undefined;
  return { perSecond: (count / ms) * 1000, cpuUs: isKnown ? ((cpuAfter - cpuBefore) / count) * 1e6 : undefined };
}

function commandOf(name: string, { constant, options }: Case): ServerCommand {
  if (name === OURS) return ringshardCommand(OURS, ['--port', '0', '--http-bind', '127.0.0.1', ...options]);
  const script = fileURLToPath(new URL('./bare.mjs', import.meta.url));
  return { name, file: process.execPath, args: [script, '{port}', constant], ready: 'connect' };
}

await runBenchmark(COMMAND_LINE, async (options) => {
  const { rounds } = options;
  const metrics = new Metrics();
  await measureLoads(metrics, {
    rounds,
    cases: CASES,
    servers: [{ name: 'bare' }, { name: OURS }],
    // A fresh server each time, so that one lucky or unlucky JIT compilation cannot bias every round.
    measure: ({ name }, one) => withServer(commandOf(name, one), (server) => one.run(server, options)),
  });
  publish(
    COMMAND_LINE,
    {
      setup: `${countText(rounds, 'round')} of ${lengthText(options)}; ${CONNECTIONS} connections, values of ${BYTES} B`,
      metrics,
      columns: [
        { name: 'bare', title: 'bare node:http', role: 'peer' },
        { name: OURS, title: 'ringshard', role: 'ours' },
      ],
    },
    options,
  );
});
