/** The LATENCY subcommands: latency monitor events and per-command histograms. */

import type { Answer, CommandContext, Handlers } from '../../../acceptor/clients/handler.js';
import type { Environment } from '../../../acceptor/environment.js';
import type { SchedulingParts } from '../../../acceptor/scheduling/parts.js';
import type { Steps } from '../../../acceptor/scheduling/slices.js';
import type { CommandMetrics } from '../../../acceptor/stats/command-stats.js';
import type { LatencySeries } from '../../../acceptor/stats/latency-monitor.js';
import type { StatsParts } from '../../../acceptor/stats/parts.js';
import { commandByFullName } from '../../../config/commands/table.js';
import { Failure, type Value, Verbatim } from '../../../rings/messages/value.js';
import { knownNames } from '../../request/arguments.js';
import { inSlices } from '../../request/in-slices.js';
import { latencyReport } from './latency-doctor.js';
import { latencyGraph } from './latency-graph.js';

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

type MetricsByName = ReadonlyMap<string, CommandMetrics>;

/**
 * LATENCY HISTOGRAM: the cumulative latency distribution of each command. Builds the reply for the named commands and
 * their subcommands, or for all commands if `names` is empty.
 */
export function histograms(metrics: MetricsByName, names: readonly string[]): Value {
  const reply = new Map<Value, Value>();
  for (const name of names.length === 0 ? metrics.keys() : namesOf([...new Set(names)])) {
    const found = metrics.get(name);
    if (found === undefined || found.calls === 0) continue;
    reply.set(
      name,
      new Map<Value, Value>([
        ['calls', found.calls],
        ['histogram_usec', distribution(found)],
      ]),
    );
  }
  return reply;
}

/** Returns the full names of the commands and their subcommands. Skips unknown names. */
function namesOf(words: readonly string[]): Iterable<string> {
  return words.flatMap((word) => {
    const command = commandByFullName(word);
    return command === undefined ? [] : [command.name, ...[...command.subcommands.values()].map(({ name }) => name)];
  });
}

/**
 * Maps each upper bound in microseconds to the number of calls within it. The engine times only a sample of calls, so
 * the counts are scaled up to the total.
 */
function distribution({ calls, histogram }: CommandMetrics): ReadonlyMap<Value, Value> {
  const samples = histogram.reduce((total, n) => total + n, 0);
  const reached = new Map<Value, Value>();
  let sum = 0;
  for (const [i, n] of histogram.entries()) {
    sum += n;
    // Buckets 0 and 1 both have an upper bound of one microsecond.
    if (n > 0) reached.set(2 ** Math.max(0, i - 1), Math.round((sum * calls) / samples));
  }
  return reached;
}
