/**
 * `ringshard log show` lists the writes in a stopped node's log, and `ringshard log skip` takes out those of an entry
 * that no start gets past (docs/operate/repair.md). Exit codes: 0 success, 1 the log or entry is unsuitable, 2 usage
 * error.
 */

import { Command, CommanderError, InvalidArgumentError } from 'commander';
import { asBuffer } from '../../base/system/bytes.js';
import { ENTRY_COMMANDS, ENTRY_MEMBERSHIP, type Entry } from '../../consensus/raft/entry.js';
import { readEntryHead } from '../../rings/messages/log-entry.js';
import { EXIT_RUNTIME, EXIT_USAGE } from '../fail.js';
import { commanderText } from '../shared/commander-text.js';
import { type EntryRequests, requestsOf } from './requests.js';
import { StoppedLog } from './stopped-log.js';

const DIRECTORY = "the server's dir, or the log's own directory";

interface Output {
  readonly out: (text: string) => void;
  readonly error: (text: string) => void;
}

interface ShowOptions {
  readonly from?: number;
  readonly count: number;
}

interface SkipOptions {
  readonly request?: readonly number[];
  readonly yes?: true;
}

/** `args` are the arguments after `log`. Resolves to the exit code. */
export async function runLog(
  args: readonly string[],
  output: Output = { out: (text) => process.stdout.write(text), error: (text) => process.stderr.write(text) },
): Promise<number> {
  const withLog = async (directory: string, work: (log: StoppedLog) => Iterable<string>): Promise<void> => {
    const log = await StoppedLog.open(directory, (line) => output.error(`${line}\n`));
    try {
      for (const line of work(log)) output.out(`${line}\n`);
    } finally {
      log.close();
    }
  };
  const program = new Command('ringshard log')
    .description('Inspect or repair the log of a server that is not running.')
    .exitOverride()
    .configureOutput({ writeOut: output.out, writeErr: output.error, outputError: () => {} });
  program
    .command('show')
    .description('List the last entries with writes, or those from a given entry on.')
    .argument('<directory>', DIRECTORY)
    .option('--from <entry>', 'the first entry to look at', positive)
    .option('--count <n>', 'how many entries to list', positive, 20)
    .action((directory: string, options: ShowOptions) => withLog(directory, (log) => show(log, options)));
  program
    .command('skip')
    .description(
      'Take the writes out of an entry that hangs or ends every start. Without --yes, only say what would go.',
    )
    .argument('<directory>', DIRECTORY)
    .argument('<entry>', 'its number, from the server log or from `ringshard log show`', positive)
    .option('--request <n>', "take out only this one of the entry's requests; may be repeated", addPositive)
    .option('--yes', 'change the log, and keep a copy of the changed file')
    .action((directory: string, index: number, options: SkipOptions) =>
      withLog(directory, (log) => skip(log, index, options)),
    );
  try {
    await program.parseAsync([...args], { from: 'user' });
    return 0;
  } catch (error) {
    const isUsage = error instanceof CommanderError;
    if (isUsage && error.code.startsWith('commander.help')) return error.exitCode === 0 ? 0 : EXIT_USAGE;
    output.error(`ringshard log: ${commanderText(error as Error)}\n`);
    return isUsage ? EXIT_USAGE : EXIT_RUNTIME;
  }
}

function positive(text: string): number {
  if (!/^[1-9]\d{0,14}$/.test(text)) throw new InvalidArgumentError('It must be a whole number from 1 on.');
  return Number(text);
}

function addPositive(text: string, earlier: readonly number[] = []): number[] {
  return [...earlier, positive(text)];
}

function* show(log: StoppedLog, { from, count }: ShowOptions): Generator<string> {
  const { firstIndex, lastIndex, snapshotIndex } = log;
  yield `The log has entries ${firstIndex} to ${lastIndex}. A start replays those after ${snapshotIndex}.`;
  const listed: string[][] = [];
  for (const entry of log.entries(Math.max(firstIndex, from ?? snapshotIndex + 1))) {
    const requests = writesOf(entry);
    if (requests === undefined) continue;
    if (listed.push([headline(entry), ...requestLines(requests, () => true)]) > count) listed.shift();
    if (from !== undefined && listed.length === count) break;
  }
  for (const lines of listed) yield* lines;
}

function* skip(log: StoppedLog, index: number, { request, yes }: SkipOptions): Generator<string> {
  if (index > log.lastIndex) throw new Error(`this log ends with entry ${log.lastIndex}`);
  if (index <= log.snapshotIndex)
    throw new Error(`entry ${index} is not replayed: this node has applied it, and a snapshot has its writes`);
  const [entry] = [...log.entries(index, index)] as [Entry];
  const requests = writesOf(entry);
  if (requests === undefined) throw new Error(`entry ${index} has no writes of clients`);
  const count = requests.lines.length;
  const positions = new Set(request?.map((number) => number - 1) ?? requests.lines.keys());
  for (const position of positions)
    if (position >= count) throw new Error(`entry ${index} has no request ${position + 1}: the last is ${count}`);
  yield headline(entry);
  yield 'To be left out:';
  yield* requestLines(requests, (position) => positions.has(position));
  if (positions.size !== count) yield 'Kept:';
  yield* requestLines(requests, (position) => !positions.has(position));
  let later = 0;
  let hasPeers = log.hasPeers;
  for (const next of log.entries(log.snapshotIndex + 1)) {
    if (next.index > index && writesOf(next) !== undefined) later++;
    hasPeers ||= next.kind === ENTRY_MEMBERSHIP;
  }
  yield `All other entries are kept. Later ones with writes: ${later}. They run on the data as it is without the above.`;
  if (hasPeers)
    yield 'Stop every node of this group and do the same on each before any starts again, or their data will differ.';
  if (yes === undefined) yield 'Nothing was changed. To do it, run this again with --yes.';
  else yield `Done. The changed file as it was: ${log.replace(index, requests.without(positions))}`;
}

function writesOf({ kind, data }: Entry): EntryRequests | undefined {
  if (kind !== ENTRY_COMMANDS) return undefined;
  const requests = requestsOf(asBuffer(data));
  return requests?.lines.length === 0 ? undefined : requests;
}

function headline({ index, term, data }: Entry): string {
  const { timeMs, aheadMs, origin } = readEntryHead(data);
  const through = origin === '' ? '' : `, through node ${origin}`;
  return `Entry ${index} (term ${term}), ${new Date(timeMs - aheadMs).toISOString()}${through}`;
}

function* requestLines({ lines }: EntryRequests, isListed: (position: number) => boolean): Generator<string> {
  for (const [position, request] of lines.entries()) {
    if (!isListed(position)) continue;
    for (const [i, line] of request.entries()) yield `${(i === 0 ? `${position + 1}.` : '').padStart(6)} ${line}`;
  }
}
