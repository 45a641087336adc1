/** `npm run bench:http`: GET over HTTP, compared with a minimal `node:http` server. See `--help`. */
import { fileURLToPath } from 'node:url';
import { countText } from '../support/format.js';
import { lengthArgs, lengthText, runLoad } from '../support/load.js';
import { Metrics } from '../support/metrics.js';
import { publish } from '../support/report.js';
import { type Measurement, measureLoads } from '../support/rounds.js';
import { runBenchmark } from '../support/run.js';
import { ringshardCommand, type ServerCommand, withServer } from '../support/servers.js';
import { COMMAND_LINE, type Options } from './options.js';

const [BYTES, KEYS, CONNECTIONS] = [64, 1000, 50];
const OURS = 'ringshard';

const SERVERS: readonly ServerCommand[] = [
  {
    name: 'bare',
    file: process.execPath,
    args: [fileURLToPath(new URL('./bare.mjs', import.meta.url)), '{port}', String(BYTES)],
    ready: 'connect',
  },
  ringshardCommand(OURS, ['--port', '0', '--http-port', '{port}', '--http-bind', '127.0.0.1']),
];

/** Starts a fresh server each time, so that one lucky or unlucky JIT compilation cannot bias every round. */
function measure(command: ServerCommand, options: Options): Promise<Measurement> {
  return withServer(command, async ({ port, pid }) => {
    const { result, serverCpuUs } = await runLoad(
      [
        ...[`http://127.0.0.1:${port}/v1/keys/{key}`, '--workload', 'get', '--keys', `${KEYS}`],
        ...['--data-size', `${BYTES}`, '--connections', `${CONNECTIONS}`],
        ...lengthArgs(options),
        ...(command.name === OURS ? ['--preload'] : []),
      ],
      pid,
    );
    return { perSecond: result.totals.succeeded / result.seconds, cpuUs: serverCpuUs };
  });
}

await runBenchmark(COMMAND_LINE, async (options) => {
  const { rounds } = options;
  const metrics = new Metrics();
  await measureLoads(metrics, {
    rounds,
    cases: [{ name: 'GET of a key, keep-alive' }],
    servers: SERVERS,
    measure: (command) => measure(command, options),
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
