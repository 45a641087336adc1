import { expect, it } from 'vitest';
import { adviseIoThreads } from '../../../src/acceptor/sockets/threads/advice.js';
import { Logger } from '../../../src/base/logger/index.js';
import { configOf, LiveConfig } from '../../../src/config/index.js';

/** The lines of the server log after two minutes at this load. */
function linesAfter({ load = 0.95, clients = 50, threads = 3, ioThreads = 1 }): string[] {
  const lines: string[] = [];
  let ms = 0;
  const check = adviseIoThreads({
    config: new LiveConfig(configOf({ ioThreads }).config),
    log: new Logger({ write: (line) => void lines.push(line) }),
    threads: () => threads,
    clients: () => clients,
    loopTimes: () => ({ active: ms * load, idle: ms * (1 - load) }),
  });
  for (; ms <= 120_000; ms += 100) check();
  return lines;
}

it('suggests I/O threads once to a saturated server', () =>
  expect(linesAfter({})).toEqual([expect.stringContaining('--io-threads 3')]));

it.each([{ load: 0.8 }, { clients: 5 }, { threads: 1 }, { ioThreads: 2 }])('says nothing with %j', (given) =>
  expect(linesAfter(given)).toEqual([]),
);
