/**
 * `ringshard import` copies keys from an RDB file or a server into a running server. `ringshard export` writes a
 * server's keys to an RDB file. `backup` and `restore` do the like with snapshots of a whole cluster. Exit codes: 0
 * if nothing is missing but what a flag has asked to leave out, 1 otherwise, and 2 for a usage error.
 */

import { existsSync } from 'node:fs';
import { Command, CommanderError, Option } from 'commander';
import { humanBytes } from '../../base/human-bytes.js';
import { DATABASES } from '../../lifecycle/snapshot/rdb/file-records.js';
import { countIndexes, countLibraries, describeCounts } from '../../lifecycle/snapshot/rdb/types.js';
import { addPasswordOption, addServerOptions, type Environment, urlOf } from '../connection-options.js';
import { EXIT_RUNTIME, EXIT_USAGE } from '../fail.js';
import { commanderText } from '../shared/commander-text.js';
import { UsageError } from '../shared/usage-error.js';
import { addTlsOptions, dialerOf, type TlsFlags } from '../tls-options.js';
import { type Address, addressOf, isUrl, type Passwords, URL_FORM, wholeServerOf } from './address.js';
import { backUp } from './backup/backup.js';
import { restore } from './backup/restore.js';
import { watchEvictions } from './evictions.js';
import { exportKeys, READERS, warningsOf } from './export.js';
import { FileSource } from './file-source.js';
import { abilitiesOf } from './fit.js';
import { follow } from './follow/follow.js';
import { StatusLine } from './follow/status.js';
import { assertSeparate, importKeys } from './import.js';
import { FOREIGN_WARNING, writeIndexes } from './indexes.js';
import { assertDatabases, databasesOf } from './keyspace.js';
import { writeLibraries } from './libraries.js';
import { Link } from './link.js';
import { LiveSource } from './live-source.js';
import { Omissions } from './omissions.js';
import { Progress } from './progress.js';
import { newCodec, omitUncopyable, type Source } from './source.js';

interface Options extends TlsFlags, Passwords {
  readonly skipUnknown?: boolean;
  readonly for: (typeof READERS)[number];
  readonly follow?: boolean;
  readonly replace?: boolean;
  readonly skipEvicted?: boolean;
  readonly skipCold?: boolean;
  readonly compare?: boolean;
}

interface Output {
  readonly out: (text: string) => void;
  readonly error: (text: string) => void;
}

/** What a command is defined with. */
interface Parts {
  readonly environment: Environment;
  readonly progress: Progress;
  readonly output: Output;
  /** Takes the action that the command line selects, which resolves to a summary. */
  readonly report: (action: () => Promise<string>) => void;
}

const SKIP_UNKNOWN = 'leave out what cannot be copied, such as unsupported types, instead of failing';
const SKIP_EVICTED = 'succeed even if keys are evicted during the copy';

const COMMANDS = { import: importCommand, export: exportCommand, backup: backupCommand, restore: restoreCommand };

/** `args` are the arguments after the command's name. Resolves to the exit code. */
export async function runTransfer(
  name: keyof typeof COMMANDS,
  args: readonly string[],
  environment: Environment = process.env,
  output: Output = { out: (text) => process.stdout.write(text), error: (text) => process.stderr.write(text) },
): Promise<number> {
  let help = '';
  let action: (() => Promise<string>) | undefined;
  const progress = new Progress(process.stderr.isTTY ? output.error : undefined);
  const report: Parts['report'] = (what) => {
    action = what;
  };
  const command = COMMANDS[name]({ environment, progress, output, report });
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

function importCommand({ environment, progress, output, report }: Parts): Command {
  return addServerOptions(addTlsOptions(new Command('ringshard import')), 'the destination server', environment)
    .description('Copy the keys of an RDB file or of another server into a running server.')
    .argument(
      '<source>',
      `a dump.rdb, or ${URL_FORM}[/database]; rediss:// with TLS. Without a password in it, RINGSHARD_SOURCE_PASSWORD`,
    )
    .argument('[target]', 'the destination server; defaults to --url. With /database, the keys go there')
    .option('--skip-unknown', SKIP_UNKNOWN)
    .option('--skip-evicted', SKIP_EVICTED)
    .option('--follow', 'keep copying the writes of a running Redis, until Ctrl-C')
    .option('--replace', 'with --follow: delete all keys, functions and indexes that the destination has')
    .option('--no-compare', 'with --follow: compare only the keys that may have expired too early')
    .action((from: string, to: string | undefined, options: Options, command: Command) =>
      report(async () => {
        checkImport(options);
        const url = urlOf(command, to);
        const passwords = { defaultPassword: environment.RINGSHARD_SOURCE_PASSWORD };
        if (options.follow)
          return importAndFollow(await followedServerOf(from, options, passwords), url, options, output);
        // The error for a missing file would show the password of a mistyped URL.
        const isServer = isUrl(from) || (/:.*@/.test(from) && !existsSync(from));
        return importOnce(isServer ? addressOf(from, passwords) : from, addressOf(url, options), options, {
          progress,
          output,
        });
      }),
    );
}

function checkImport({ follow, replace, compare, skipEvicted }: Options): void {
  if (replace && !follow) throw new UsageError('--replace needs --follow');
  if (!compare && !follow) throw new UsageError('--no-compare needs --follow');
  if (skipEvicted && follow)
    throw new UsageError('--follow cannot go on after an eviction, so it takes no --skip-evicted');
}

/** `from` is a server, or the path of a file. */
function importOnce(
  from: Address | string,
  target: Address,
  options: Options,
  { progress, output }: Pick<Parts, 'progress' | 'output'>,
): Promise<string> {
  const origin = typeof from === 'string' ? undefined : from;
  const into = target.database;
  if (into !== undefined && into >= DATABASES) throw new UsageError(`the highest database is ${DATABASES - 1}`);
  const dialer = dialerOf(options, target.isSecure || origin?.isSecure === true);
  const watching = { dialer, skipsEvicted: options.skipEvicted === true };
  const copy = async (source: Source, name: string, sourceLinks: readonly Link[] = []): Promise<string> => {
    const survey = await source.survey();
    const { databases, libraries, indexes } = survey;
    const omissions = new Omissions(options.skipUnknown === true);
    // Indexes cover only database 0, so they are of no use to keys that go elsewhere.
    const copiesIndexes = (into ?? 0) === 0;
    if (!copiesIndexes) omissions.add(countIndexes(indexes.length));
    omitUncopyable(survey, omissions);
    if (into !== undefined && databases.length > 1) {
      const advice = `leave /${into} out of the destination's URL${origin ? ", or name one in the source's" : ''}`;
      throw new Error(
        `${name} has keys in the databases ${databases.join(', ')}, which can't all go to one: ${advice}`,
      );
    }
    return Link.use(target, dialer, async (link) => {
      if (databases.some((number) => number === (into ?? number)))
        for (const sourceLink of sourceLinks) await assertSeparate(sourceLink, link);
      const fitted = { ...(await abilitiesOf(link)), omissions, database: into };
      await assertDatabases(link, into === undefined ? databases : [into]);
      const assertNoEviction = await watchEvictions('destination', target, watching);
      omissions.add(countLibraries(await writeLibraries(link, libraries, options.skipUnknown === true)));
      if (copiesIndexes) omissions.add(countIndexes(await writeIndexes(link, indexes, options.skipUnknown === true)));
      if (survey.hasForeignIndexes) output.error(FOREIGN_WARNING);
      const keys = await importKeys(source.requests(fitted), link, (count) => progress.show(count, source.share));
      await assertNoEviction();
      omissions.assertAllowed();
      return `imported ${progress.summary(keys)}${omissions.suffix}`;
    });
  };
  if (typeof from === 'string') return copy(new FileSource(from, newCodec()), from);
  return LiveSource.use(from, watching, (source) => copy(source, `${from.host}:${from.port}`, source.links));
}

/** Applications' URLs often end in /0. That is the whole server, as long as no other database has keys. */
async function followedServerOf(url: string, tls: TlsFlags, passwords: Passwords): Promise<Address> {
  const address = addressOf(url, passwords);
  if (address.database === 0) {
    const databases = await Link.use(address, dialerOf(address.isSecure ? tls : {}, address.isSecure), databasesOf);
    if (databases.every(({ number }) => number === 0)) return { ...address, database: undefined };
  }
  return wholeServerOf('--follow', url, passwords);
}

async function importAndFollow(source: Address, to: string, options: Options, output: Output): Promise<string> {
  const target = await followedServerOf(to, options, options);
  const status = new StatusLine(output.error, process.stderr.isTTY ? process.stderr.columns : undefined);
  return follow({
    source,
    target,
    dialer: dialerOf(options, target.isSecure || source.isSecure),
    replaces: options.replace === true,
    skipsUnknown: options.skipUnknown === true,
    compares: options.compare === true,
    show: (state, detail) => status.show(state, detail),
  });
}

function exportCommand({ environment, progress, output, report }: Parts): Command {
  return addPasswordOption(addTlsOptions(new Command('ringshard export')), environment)
    .description('Write the keys of a running server to an RDB file.')
    .argument('<url>', `${URL_FORM}[/database]; rediss:// with TLS`)
    .argument('<file>', 'the file, such as dump.rdb')
    .option('--skip-unknown', SKIP_UNKNOWN)
    .option('--skip-evicted', SKIP_EVICTED)
    .addOption(
      new Option('--for <server>', 'write only what this server can load').choices(READERS).default('ringshard'),
    )
    .action((url: string, path: string, options: Options) =>
      report(async () => {
        const origin = addressOf(url, options);
        assertPath(path, 'file');
        const watching = { dialer: dialerOf(options, origin.isSecure), skipsEvicted: options.skipEvicted === true };
        return LiveSource.use(origin, watching, async (source) => {
          const survey = await source.survey(false);
          const omissions = new Omissions(options.skipUnknown === true);
          omitUncopyable(survey, omissions);
          const onKeys = (count: number) => progress.show(count, source.share);
          const exported = await exportKeys(source, survey, path, { reader: options.for, omissions, onKeys });
          const warning = warningsOf(exported) + (survey.hasForeignIndexes ? FOREIGN_WARNING : '');
          progress.end();
          if (warning !== '') output.error(warning);
          return `exported ${progress.summary(exported.keys)}${omissions.suffix}`;
        });
      }),
    );
}

function backupCommand({ environment, progress, report }: Parts): Command {
  return addPasswordOption(addTlsOptions(new Command('ringshard backup')), environment)
    .description('Save snapshots of a running server or a whole cluster, as RDB files in a new directory.')
    .argument('<url>', `any node: ${URL_FORM}; rediss:// with TLS`)
    .argument('<directory>', 'must be empty or missing')
    .option('--skip-cold', 'leave out the keys in disk caches instead of failing')
    .action((url: string, directory: string, options: Options) =>
      report(async () => {
        const origin = wholeServerOf('a backup', url, options);
        assertPath(directory, 'directory');
        const { files, keys, bytes } = await backUp(origin, directory, {
          dialer: dialerOf(options, origin.isSecure),
          skipsCold: options.skipCold === true,
          onBytes: (count) => progress.showLine(() => humanBytes(count)),
        });
        return `backed up ${progress.summary(keys)}: ${humanBytes(bytes)} in ${describeCounts({ file: files })}`;
      }),
    );
}

function restoreCommand({ environment, progress, report }: Parts): Command {
  return addServerOptions(addTlsOptions(new Command('ringshard restore')), 'the destination server', environment)
    .description('Put a backup into a running server or cluster of any size.')
    .argument('<directory>', "made by 'ringshard backup'")
    .argument('[target]', `any node: ${URL_FORM}; defaults to --url`)
    .option('--replace', 'delete all keys, functions and search indexes that the destination has')
    .option('--skip-unknown', 'leave out the tags and values that the destination cannot store, instead of failing')
    .option('--skip-evicted', SKIP_EVICTED)
    .action((directory: string, to: string | undefined, options: Options, command: Command) =>
      report(async () => {
        assertPath(directory, 'directory');
        const target = wholeServerOf('a restore', urlOf(command, to), options);
        const omissions = new Omissions(options.skipUnknown === true);
        const { keys, time } = await restore(directory, target, {
          dialer: dialerOf(options, target.isSecure),
          replaces: options.replace === true,
          skipsEvicted: options.skipEvicted === true,
          omissions,
          onKeys: (count, share) => progress.show(count, share),
        });
        return `restored ${progress.summary(keys)}, from the backup of ${time}${omissions.suffix}`;
      }),
    );
}

function assertPath(path: string, kind: string): void {
  if (isUrl(path)) throw new UsageError(`a URL is given in place of the ${kind}`);
  // Other programs take it for standard output, so a pipeline would succeed without any data.
  if (path === '-') throw new UsageError(`'-' is no ${kind}: standard input and output are not supported`);
}
