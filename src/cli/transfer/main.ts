/**
 * `ringshard import` copies keys from an RDB file or a server into a running server. `ringshard export` writes a
 * server's keys to an RDB file. Exit codes: 0 success, 1 failure, 2 usage error.
 */

import { Command, CommanderError } from 'commander';
import { UsageError } from '../../load/plan/usage-error.js';
import type { Dialer } from '../../load/worker/dialer.js';
import { describeCounts } from '../../snapshot/rdb/types.js';
import { commanderText } from '../commander-text.js';
import { EXIT_RUNTIME } from '../fail.js';
import { addServerOptions } from '../server-options.js';
import { addTlsOptions, dialerOf, type TlsFlags } from '../tls-options.js';
import { type Address, isAddress, readAddress } from './address.js';
import { exportKeys } from './export.js';
import { FileSource } from './file-source.js';
import { importKeys } from './import.js';
import { Link } from './link.js';
import { Progress } from './progress.js';
import { ServerSource } from './server-source.js';
import type { Source } from './source.js';

const EXIT_USAGE = 2;

interface Options extends TlsFlags {
  readonly url: string;
  readonly password?: string;
  readonly skipUnknown?: boolean;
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
  const command = (name === 'import' ? importCommand : exportCommand)(environment, progress, (what) => {
    action = what;
  });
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

function importCommand(environment: Environment, progress: Progress, report: Report): Command {
  return addServerOptions(addTlsOptions(new Command('ringshard import')), 'the destination server', environment)
    .description('Copy the keys of an RDB file or of another server into a running server.')
    .argument('<source>', 'a dump.rdb, or redis://[[user]:password@]host[:port]; rediss:// with TLS')
    .argument('[target]', 'the destination server; defaults to --url')
    .option('--skip-unknown', 'skip unsupported types, such as lists and streams, instead of failing')
    .action((from: string, to: string | undefined, { url, password, skipUnknown, ...tls }: Options) =>
      report(async () => {
        const target = addressOf(to ?? url, password);
        const origin = isAddress(from) ? addressOf(from) : undefined;
        const dialer = dialerOf(tls, target.isSecure || origin?.isSecure === true);
        return withSource(origin ?? from, dialer, async (source) => {
          const others = await source.countUnsupported();
          const described = describeCounts(others);
          if (described !== '' && skipUnknown !== true) {
            throw new Error(`${from} has ${described}, which do not exist here; --skip-unknown imports the rest`);
          }
          const link = await Link.open(target, dialer);
          try {
            const keys = await importKeys(source, link, (count) => progress.show(count, source.share));
            return `imported ${progress.summary(keys)}${described === '' ? '' : `; left out: ${described}`}`;
          } finally {
            link.close();
          }
        });
      }),
    );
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

function addressOf(url: string, password?: string): Address {
  const address = readAddress(url, password);
  if (address === undefined) throw new UsageError(`'${url}' is no address: expected redis://host:port`);
  return address;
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
