/**
 * `ringshard import` copies keys from an RDB file or a server into a running server. `ringshard export` writes a
 * server's keys to an RDB file. Exit codes: 0 success, 1 failure, 2 usage error.
 */

import { Command, CommanderError } from 'commander';
import { UsageError } from '../../load/plan/usage-error.js';
import type { Dialer } from '../../load/worker/dialer.js';
import { countLibraries, describeCounts } from '../../snapshot/rdb/types.js';
import { commanderText } from '../commander-text.js';
import { EXIT_RUNTIME } from '../fail.js';
import { addServerOptions } from '../server-options.js';
import { addTlsOptions, dialerOf, type TlsFlags } from '../tls-options.js';
import { type Address, addressOf, isAddress } from './address.js';
import { exportKeys } from './export.js';
import { FileSource } from './file-source.js';
import { finish, follow } from './follow/follow.js';
import { StatusLine } from './follow/status.js';
import { importKeys } from './import.js';
import { writeLibraries } from './libraries.js';
import { Link } from './link.js';
import { Progress } from './progress.js';
import { ServerSource } from './server-source.js';
import type { Source } from './source.js';

const EXIT_USAGE = 2;

interface Options extends TlsFlags {
  readonly url: string;
  readonly password?: string;
  readonly skipUnknown?: boolean;
  readonly follow?: boolean;
  readonly replace?: boolean;
  readonly finish?: boolean;
}

interface Output {
  readonly out: (text: string) => void;
  readonly error: (text: string) => void;
}

/** `args` are the arguments after the command's name. Resolves to the exit code. */
export async function runTransfer(
  name: 'import' | 'export',
  args: readonly string[],
  environment: Readonly<Record<string, string | undefined>> = process.env,
  output: Output = { out: (text) => process.stdout.write(text), error: (text) => process.stderr.write(text) },
): Promise<number> {
  let help = '';
  let action: (() => Promise<string>) | undefined;
  const progress = new Progress(process.stderr.isTTY ? output.error : undefined);
  const report: Report = (what) => {
    action = what;
  };
  const command =
    name === 'import'
      ? importCommand(environment, progress, report, output)
      : exportCommand(environment, progress, report);
  command.exitOverride().configureOutput({ writeOut: (text) => (help += text), writeErr: () => {} });
  try {
    command.parse([...args], { from: 'user' });
    const done = (await action?.()) ?? '';
    progress.end();
    output.out(`${done}\n`);
    return 0;
  } catch (error) {
    progress.end();
    if (error instanceof CommanderError && error.exitCode === 0) {
      output.out(help);
      return 0;
    }
    output.error(`ringshard ${name}: ${commanderText(error as Error)}\n`);
    return error instanceof CommanderError || error instanceof UsageError ? EXIT_USAGE : EXIT_RUNTIME;
  }
}

type Report = (action: () => Promise<string>) => void;
type Environment = Readonly<Record<string, string | undefined>>;

function importCommand(environment: Environment, progress: Progress, report: Report, output: Output): Command {
  return addServerOptions(addTlsOptions(new Command('ringshard import')), 'the destination server', environment)
    .description('Copy the keys of an RDB file or of another server into a running server.')
    .argument('<source>', 'a dump.rdb, or redis://[[user]:password@]host[:port]; rediss:// with TLS')
    .argument('[target]', 'the destination server; defaults to --url')
    .option('--skip-unknown', 'skip unsupported types, such as those of modules, instead of failing')
    .option('--follow', 'keep copying the writes of a running Redis, until Ctrl-C')
    .option('--replace', 'with --follow: delete all keys and functions that the destination has')
    .option('--finish', 'after a killed --follow: restore expiry times; takes only the destination')
    .action((from: string, to: string | undefined, options: Options) =>
      report(async () => {
        if (options.replace && !options.follow) throw new UsageError('--replace needs --follow');
        if (options.finish && (options.follow || to)) throw new UsageError('--finish takes only the destination');
        const target = addressOf(options.finish ? from : (to ?? options.url), options.password);
        if (options.finish) return finish(target, dialerOf(options, target.isSecure));
        return options.follow
          ? importAndFollow(from, target, options, output)
          : importOnce(from, target, options, progress);
      }),
    );
}

function importOnce(from: string, target: Address, options: Options, progress: Progress): Promise<string> {
  const origin = isAddress(from) ? addressOf(from) : undefined;
  const dialer = dialerOf(options, target.isSecure || origin?.isSecure === true);
  return withSource(origin ?? from, dialer, async (source) => {
    const others = await source.countUnsupported();
    const described = describeCounts(others);
    if (described !== '' && options.skipUnknown !== true) {
      throw new Error(`${from} has ${described}, which do not exist here; --skip-unknown imports the rest`);
    }
    const link = await Link.open(target, dialer);
    try {
      const refused = await writeLibraries(link, await source.libraries(), options.skipUnknown === true);
      const leftOut = describeCounts({ ...others, ...countLibraries(refused) });
      const keys = await importKeys(source, link, (count) => progress.show(count, source.share));
      return `imported ${progress.summary(keys)}${leftOut === '' ? '' : `; left out: ${leftOut}`}`;
    } finally {
      link.close();
    }
  });
}

function importAndFollow(from: string, target: Address, options: Options, output: Output): Promise<string> {
  const source = addressOf(from);
  const status = new StatusLine(output.error, process.stderr.isTTY ? process.stderr.columns : undefined);
  return follow(target, {
    source,
    dialer: dialerOf(options, target.isSecure || source.isSecure),
    replaces: options.replace === true,
    skipsUnknown: options.skipUnknown === true,
    show: (state, detail) => status.show(state, detail),
  });
}

function exportCommand(environment: Environment, progress: Progress, report: Report): Command {
  return addTlsOptions(new Command('ringshard export'))
    .description('Write the keys of a running server to an RDB file that Redis and ringshard can load.')
    .argument('<url>', 'redis://[[user]:password@]host[:port]; rediss:// with TLS')
    .argument('<file>', 'the file, such as dump.rdb')
    .option('--password <password>', 'the password, instead of the one in the URL or RINGSHARD_PASSWORD')
    .option('--skip-unknown', 'skip unsupported types instead of failing')
    .action((url: string, path: string, { password, skipUnknown, ...tls }: Options) =>
      report(async () => {
        const origin = addressOf(url, password ?? (addressOf(url).password || environment.RINGSHARD_PASSWORD));
        return withServer(origin, dialerOf(tls, origin.isSecure), async (source) => {
          const others = describeCounts(await source.countUnsupported());
          if (others !== '' && skipUnknown !== true) {
            throw new Error(`${url} has ${others}, which can't be exported; --skip-unknown exports the rest`);
          }
          const keys = await exportKeys(source, path, (count) => progress.show(count, source.share));
          return `exported ${progress.summary(keys)}${others === '' ? '' : `; left out: ${others}`}`;
        });
      }),
    );
}

/** `from` is a file path or a server address. */
async function withSource(
  from: string | Address,
  dialer: Dialer,
  use: (source: Source) => Promise<string>,
): Promise<string> {
  return typeof from === 'string' ? use(new FileSource(from)) : withServer(from, dialer, use);
}

async function withServer(
  from: Address,
  dialer: Dialer,
  use: (source: ServerSource) => Promise<string>,
): Promise<string> {
  const link = await Link.open(from, dialer);
  try {
    return await use(new ServerSource(link));
  } finally {
    link.close();
  }
}
