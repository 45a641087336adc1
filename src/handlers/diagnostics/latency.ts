/** The LATENCY subcommands: latency monitor events and per-command histograms. */

import { commandByFullName } from '../../commands/table.js';
import { Failure, type Value, Verbatim } from '../../message/value.js';
import type { Environment } from '../../acceptor/environment.js';
import type { Answer, CommandContext, Handlers } from '../../clients/handler.js';
import type { SchedulingParts } from '../../acceptor/scheduling/parts.js';
import type { Steps } from '../../acceptor/scheduling/slices.js';
import type { LatencySeries } from '../../stats/latency-monitor.js';
import type { StatsParts } from '../../stats/parts.js';
import { knownNames } from '../../request/arguments.js';
import { inSlices } from '../../request/in-slices.js';
import { latencyReport } from './latency-doctor.js';
import { latencyGraph } from './latency-graph.js';
import { histograms } from './latency-histogram.js';

type Parts = Environment & StatsParts;

/** Events are named in lower case. */
function seriesOf({ server, words }: CommandContext<Parts>): LatencySeries | undefined {
  return server.latency.events.get((words[0] as string).toLowerCase());
}

function history(context: CommandContext<Parts>): Answer {
  return seriesOf(context)?.samples.map(({ at, ms }) => [at, ms]) ?? [];
}

function latest({ server }: CommandContext<Parts>): Answer {
  return [...server.latency.events].map(([event, { samples, worst }]): Value => {
    const last = samples.at(-1);
    return [event, last?.at ?? 0, last?.ms ?? 0, worst];
  });
}

function* reset({ server: { latency }, words }: CommandContext<Parts>): Steps<Answer> {
  if (words.length === 0) return latency.reset();
  const events = yield* knownNames(words, (name) => latency.events.has(name));
  return events.reduce((count, event) => count + latency.reset(event), 0);
}

function* histogram({ server, words }: CommandContext<Parts>): Steps<Answer> {
  const names = yield* knownNames(words, commandByFullName);
  return histograms(server.stats.metrics(), names);
}

function graph(context: CommandContext<Parts>): Answer {
  const { server } = context;
  const series = seriesOf(context);
  const event = context.words[0] as string;
  if (series === undefined) return new Failure(`ERR No samples available for event '${event}'`);
  return new Verbatim(latencyGraph(event.toLowerCase(), series, server.toWallClock(server.now())));
}

function doctor({ server }: CommandContext<Parts>): Answer {
  const { latencyMonitorThreshold, slowlogLogSlowerThan } = server.config.current;
  return new Verbatim(latencyReport(server.latency.events, latencyMonitorThreshold, slowlogLogSlowerThan));
}

export const LATENCY_HANDLERS: Handlers<Parts & SchedulingParts> = {
  'latency|history': history,
  'latency|latest': latest,
  'latency|reset': inSlices(reset),
  'latency|graph': graph,
  'latency|doctor': doctor,
  'latency|histogram': inSlices(histogram),
};
