/**
 * `ringshard cluster`: shows a cluster's status and changes its membership. Exit codes: 0 success, 1 refused, 2 usage
 * error, 3 not ready in time.
 */

import { Command, CommanderError } from 'commander';
import { addServerOptions } from '../connection-options.js';
import { EXIT_RUNTIME, EXIT_USAGE } from '../fail.js';
import { readDuration } from '../load/plan/quantity.js';
import { commanderText } from '../shared/commander-text.js';
import { UsageError } from '../shared/usage-error.js';
import { addTlsOptions, dialerOf, type TlsFlags } from '../tls-options.js';
import { addressOf, type Passwords } from '../transfer/address.js';
import { TransientError } from '../transfer/link-errors.js';
import { askChange, askStatus, type Target } from './ask.js';
import { untilVoter } from './catch-up.js';
import { untilDrained } from './drain.js';
import { askGroups } from './groups.js';
import { untilReady } from './ready.js';
import { count, statusText } from './show.js';
import { groupsText } from './show-groups.js';
import { findTooSmall } from './too-small.js';

const EXIT_NOT_YET = 3;
/** Longer than a node can take to answer a membership change. */
const CHANGE_TIMEOUT_MS = 75_000;
const DONE_JSON = '{"done":true}\n';
/** A day. */
const LONGEST_WAIT_S = 86_400;

interface Options extends TlsFlags, Passwords {
  readonly url: string;
  readonly json?: boolean;
  readonly group?: string;
}

type ChangeOptions = Options & { readonly voter?: boolean; readonly replicas?: string };
type WaitOptions = Options & { readonly timeout: string; readonly nodes: string; readonly settled?: boolean };
const DRAIN_FLAGS = ['undo', 'replace', 'force'] as const;
type DrainOptions = Options & { readonly timeout: string } & Partial<Record<(typeof DRAIN_FLAGS)[number], boolean>>;

interface Output {
  readonly out: (text: string) => void;
  readonly error: (text: string) => void;
  /** Writes the progress line. Undefined if there is no terminal. */
  readonly progress?: ((text: string) => void) | undefined;
}

const TERMINAL: Output = {
  out: (text) => process.stdout.write(text),
  error: (text) => process.stderr.write(text),
  progress: process.stderr.isTTY ? (text) => process.stderr.write(text) : undefined,
};

/** The action that the command line selects. Resolves to the exit code. */
type Action = (output: Output) => Promise<number>;

/** `args` are the arguments after `cluster`. Resolves to the exit code. */
export async function runCluster(
  args: readonly string[],
  environment: Readonly<Record<string, string | undefined>> = process.env,
  output: Output = TERMINAL,
): Promise<number> {
  let action: Action | undefined;
  const program = createProgram(environment, (what) => {
    action = what;
  });
  let help = '';
  for (const command of [program, ...program.commands]) {
    command.exitOverride().configureOutput({ writeOut: (text) => (help += text), writeErr: () => {} });
  }
  try {
    program.parse(withUrl(args), { from: 'user' });
    return (await action?.(output)) ?? 0;
  } catch (error) {
    if (error instanceof CommanderError && error.exitCode === 0) {
      output.out(help);
      return 0;
    }
    const isUsage = error instanceof CommanderError || error instanceof UsageError;
    if (error instanceof CommanderError && error.code === 'commander.help') {
      output.error('ringshard cluster: a command is needed; --help lists them\n');
      return EXIT_USAGE;
    }
    output.error(`ringshard cluster: ${commanderText(error as Error)}\n`);
    return isUsage ? EXIT_USAGE : EXIT_RUNTIME;
  }
}

/** Accepts a bare URL in place of `--url`, as `load` and `export` do. The command then defaults to `status`. */
function withUrl(args: readonly string[]): readonly string[] {
  const place = args.findIndex((word, i) => /^rediss?:\/\//.test(word) && args[i - 1] !== '--url');
  if (place < 0) return args;
  const others = args.toSpliced(place, 1);
  const hasCommand = others[0] !== undefined && !others[0].startsWith('-');
  return [...(hasCommand ? [] : ['status']), ...others, '--url', args[place] as string];
}

function createProgram(
  environment: Readonly<Record<string, string | undefined>>,
  report: (action: Action) => void,
): Command {
  const program = new Command('ringshard cluster')
    .usage('[redis://host:port] [command] [options]')
    .description('Inspect a cluster and change its membership.');
  const command = (usage: string, about: string) =>
    addServerOptions(
      addTlsOptions(program.command(usage)),
      'a node: redis://[[user]:password@]host:port; rediss:// with TLS',
      environment,
    )
      .description(about)
      .option('--json', 'print JSON');
  const ofGroup = (usage: string, about: string) =>
    command(usage, about).option('--group <id>', "for a group in which the node is a guest, instead of the node's own");
  const change = (
    wordsOf: (names: readonly string[], options: ChangeOptions) => string[],
    timeoutMs = CHANGE_TIMEOUT_MS,
  ) => {
    return (...given: unknown[]) => {
      const self = given.pop() as Command;
      given.pop();
      const options = self.opts<ChangeOptions>();
      report(async ({ out, progress }) => {
        const target = targetOf(options);
        const words = wordsOf(given as string[], options);
        const later = await askChange(target, words, timeoutMs);
        if (later !== '' && words[1] === 'REMOVE') throw new Error(later);
        if (later !== '') {
          progress?.(`${later}, also if this command is interrupted\n`);
          await untilVoter(target, given[0] as string, (line) => progress?.(`\r${line}\x1b[K`));
          progress?.('\r\x1b[K');
        }
        out(options.json ? DONE_JSON : 'done\n');
        return 0;
      });
    };
  };
  ofGroup('status', 'Show groups, nodes, load, moves and the log').action((options: Options) =>
    report((output) => showStatus(options, output)),
  );
  command('wait', 'Wait until there is a leader and all nodes are ready; exit code 3: not in time')
    .option('--timeout <time>', 'time limit, such as 500ms, 30s or 2m', '60s')
    .option('--nodes <n>', 'wait for at least this many nodes', '1')
    .option('--settled', 'also wait until bins have stopped moving')
    .action((options: WaitOptions) => report((output) => wait(options, output)));
  command(
    'spread',
    'Let this cluster grow by serve --join. With more nodes than replicas, keys used together need a hash tag',
  )
    .option('--replicas <n|all>', 'nodes that have each key, 1 to 5; all: it stays one group', '3')
    .action(change((_, { replicas = '' }) => ['GROUP', 'SPREAD', replicas]));
  command('drain <node>', 'Let others take over from a node, and wait until it may be stopped')
    .option('--timeout <time>', 'stop waiting after this time, with exit code 3; 0: never', '0')
    .option('--replace', 'wait for a new node to take its place, if the others are too few')
    .option('--force', 'even if too few zones are left')
    .option('--undo', 'keep the node after all')
    .action((node: string, options: DrainOptions) => report((output) => drain(node, options, output)));
  command('forget <group>', 'Give up a group that is lost for good, and its keys').action(
    (group: string, options: Options) => report((output) => forget(group, options, output)),
  );
  ofGroup('add <node> <address>', 'Add a node, whose peers reach it at host:port')
    .option('--voter', 'promote it once it has caught up; otherwise it stays a learner')
    .action(
      change(([node = '', address = ''], { voter }) => ['RAFT', 'ADD', node, address, ...(voter ? ['VOTER'] : [])]),
    );
  ofGroup('remove <node>', 'Remove a node').action(change(([node = '']) => ['RAFT', 'REMOVE', node]));
  ofGroup(
    'recover [nodes...]',
    "Continue from this node's data after too many nodes, including the named ones, have lost theirs for good, or from an old copy of it",
  ).action(change(([nodes]) => ['RAFT', 'RECOVER', ...((nodes ?? []) as unknown as string[])]));
  ofGroup('promote <node>', 'Make a learner a voter once it has caught up').action(
    change(([node = '']) => ['RAFT', 'PROMOTE', node]),
  );
  ofGroup('quorum <voters>', "Set how many voters must have a write: a number, or 'majority'").action(
    change(([size = '']) => ['RAFT', 'QUORUM', size]),
  );
  ofGroup('transfer <node>', 'Transfer leadership to a node').action(
    change(([node = '']) => ['RAFT', 'TRANSFER', node]),
  );
  ofGroup('snapshot', "Take a snapshot of this node's data to compact its log").action(
    change(() => ['RAFT', 'SNAPSHOT'], 0),
  );
  return program;
}

async function showStatus(options: Options, { out }: Output): Promise<number> {
  const target = targetOf(options);
  const own = await askStatus(target);
  const partitioning = own.isCluster ? await askGroups(target) : undefined;
  const tooSmall = await findTooSmall(target, own, partitioning);
  if (options.json) out(`${JSON.stringify({ ...own, partitioning, tooSmall })}\n`);
  else if (partitioning === undefined) out(statusText(own, tooSmall));
  else out(`${groupsText(partitioning)}\nIn group ${partitioning.group}: ${statusText(own, tooSmall)}`);
  return 0;
}

function wait(options: WaitOptions, output: Output): Promise<number> {
  if (!/^\d{1,6}$/.test(options.nodes)) throw new UsageError(`'${options.nodes}' is no number of nodes`);
  const wanted = { nodes: Number(options.nodes), isSettled: options.settled === true };
  return within(options.timeout, 'ready', output, async (waitMs) => {
    const ready = await untilReady(targetOf(options), waitMs, wanted);
    const { leader, nodes, groups } = ready;
    const lead = groups === undefined ? `${leader} leads` : `${count(groups, 'group')}, ${count(nodes, 'node')}`;
    output.out(`${options.json ? JSON.stringify(ready) : `${lead}, all nodes are ready`}\n`);
  });
}

async function drain(node: string, options: DrainOptions, output: Output): Promise<number> {
  const { out, progress } = output;
  const target = targetOf(options);
  // A usage error must come before the change.
  readDuration(options.timeout, 0, LONGEST_WAIT_S);
  // The wait outlasts any failure, so it must not begin at a server that has no status.
  await askGroups(target);
  const flag = DRAIN_FLAGS.find((name) => options[name]);
  await askChange(target, ['GROUP', 'DRAIN', node, ...(flag === undefined ? [] : [flag.toUpperCase()])]);
  return within(options.timeout, 'drained', output, async (waitMs) => {
    if (!options.undo) {
      progress?.(`node ${node} is being drained, also if this command is interrupted\n`);
      await untilDrained(target, node, waitMs, (line) => progress?.(`\r${line}\x1b[K`)).finally(() =>
        progress?.('\r\x1b[K'),
      );
    }
    out(options.json ? DONE_JSON : `node ${node} ${options.undo ? 'stays' : 'may be stopped'}\n`);
  });
}

async function forget(group: string, options: Options, { out }: Output): Promise<number> {
  await askChange(targetOf(options), ['GROUP', 'FORGET', group], CHANGE_TIMEOUT_MS);
  out(options.json ? DONE_JSON : `group ${group} is given up: its keys are lost, and its slots are served again\n`);
  return 0;
}

/** Runs a wait that rejects with a `TransientError` when its time is over. */
async function within(
  timeout: string,
  state: string,
  { error }: Output,
  run: (waitMs: number) => Promise<void>,
): Promise<number> {
  try {
    await run(readDuration(timeout, 0, LONGEST_WAIT_S) * 1000);
    return 0;
  } catch (reason) {
    if (!(reason instanceof TransientError)) throw reason;
    error(`ringshard cluster: not ${state} within ${timeout}: ${reason.message}\n`);
    return EXIT_NOT_YET;
  }
}

function targetOf({ url, group, ...options }: Options): Target {
  const address = addressOf(url, options);
  return { ...address, group, dialer: dialerOf(options, address.isSecure) };
}
