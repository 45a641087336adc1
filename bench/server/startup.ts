/** Measures the time from process start to the server's ready line. */
import { rotated } from '../support/rounds.js';
import { printProgress } from '../support/run.js';
import { withServer } from '../support/servers.js';
import { type Context, commandOf, isWanted } from './context.js';

const SECTION = 'startup';

export async function measureStartup(context: Context): Promise<void> {
  if (!isWanted(context, SECTION)) return;
  printProgress('start-up\n');
  const text = { id: `${SECTION}/ready`, group: 'Start-up', label: 'process start to ready', unit: 'ms' } as const;
  for (let round = 0; round < context.options.rounds; round++) {
    for (const server of rotated(context.servers, round)) {
      await context.metrics.attempt(`${SECTION}, ${server}`, () =>
        withServer(commandOf(server, '3gb'), async (running) => {
          context.metrics.add(text, server, round, running.readyMs);
        }),
      );
    }
  }
}
