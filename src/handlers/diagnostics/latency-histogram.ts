/** LATENCY HISTOGRAM: the cumulative latency distribution of each command. */
import { commandByFullName } from '../../commands/table.js';
import type { Value } from '../../message/value.js';
import type { CommandMetrics } from '../../stats/command-stats.js';

type MetricsByName = ReadonlyMap<string, CommandMetrics>;

/** Builds the reply for the named commands and their subcommands, or for all commands if `names` is empty. */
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
