/**
 * `ringshard import` copies keys from an RDB file or a server into a running server. `ringshard export` writes a
 * server's keys to an RDB file. `backup` and `restore` do the like with snapshots of a whole cluster. Exit codes: 0
 * success, 1 failure, 2 usage error.
 */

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
import { exportKeys, READERS, warningsOf } from './export.js';
import { FileSource } from './file-source.js';
import { abilitiesOf } from './fit.js';
import { finish, follow } from './follow/follow.js';
import { StatusLine } from './follow/status.js';
import { assertSeparate, importKeys } from './import.js';
import { FOREIGN_WARNING, writeIndexes } from './indexes.js';
import { assertDatabases, databasesOf, isRedisClusterNode, ONE_NODE_ADVICE } from './keyspace.js';
import { writeLibraries } from './libraries.js';
import { Link } from './link.js';
import { Omissions } from './omissions.js';
import { Progress } from './progress.js';
import { ServerSource } from './server-source.js';
import { newCodec, type Source } from './source.js';

interface Options extends TlsFlags, Passwords {
  readonly skipUnknown?: boolean;
  readonly for: (typeof READERS)[number];
  readonly follow?: boolean;
  readonly replace?: boolean;
  readonly finish?: boolean;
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
    .argument('<source>', `a dump.rdb, or ${URL_FORM}[/database]; rediss:// with TLS`)
    .argument('[target]', 'the destination server; defaults to --url. With /database, the keys go there')
    .option('--skip-unknown', 'skip unsupported types and oversized documents instead of failing')
    .option('--follow', 'keep copying the writes of a running Redis, until Ctrl-C')
    .option('--replace', 'with --follow: delete all keys, functions and indexes that the destination has')
    .option('--no-compare', 'with --follow: do not compare both sides before the switch')
    .option('--finish', 'after a killed --follow: restore expiry times; takes only the destination')
    .action((from: string, to: string | undefined, options: Options, command: Command) =>
      report(async () => {
        checkImport(options, to);
        const url = urlOf(command, options.finish ? from : to);
        if (options.follow) return importAndFollow(from, url, options, output);
        if (!options.finish) return importOnce(from, addressOf(url, options), options, { progress, output });
        const target = await followedServerOf('--finish', url, options, options);
        return finish(target, dialerOf(options, target.isSecure));
      }),
    );
}

function checkImport({ follow, replace, compare, finish }: Options, to: string | undefined): void {
  if (replace && !follow) throw new UsageError('--replace needs --follow');
  if (!compare && !follow) throw new UsageError('--no-compare needs --follow');
  if (finish && (follow || to)) throw new UsageError('--finish takes only the destination');
}

function importOnce(
  from: string,
  target: Address,
  options: Options,
  { progress, output }: Pick<Parts, 'progress' | 'output'>,
): Promise<string> {
  const origin = isUrl(from) ? addressOf(from) : undefined;
  const into = target.database;
  if (into !== undefined && into >= DATABASES) throw new UsageError(`the highest database is ${DATABASES - 1}`);
  const dialer = dialerOf(options, target.isSecure || origin?.isSecure === true);
  const copy = async (source: Source, name: string, sourceLink?: Link): Promise<string> => {
    const { unsupported, databases, libraries, indexes, hasForeignIndexes } = await source.survey();
    const described = describeCounts(unsupported);
    if (described !== '' && options.skipUnknown !== true) {
      throw new Error(`${name} has ${described}, which ringshard cannot store; --skip-unknown imports the rest`);
    }
    if (into !== undefined && databases.length > 1) {
      const advice = `leave /${into} out of the destination's URL${origin ? ", or name one in the source's" : ''}`;
      throw new Error(
        `${name} has keys in the databases ${databases.join(', ')}, which can't all go to one: ${advice}`,
      );
    }
    return Link.use(target, dialer, async (link) => {
      if (sourceLink && databases.some((number) => number === (into ?? number))) await assertSeparate(sourceLink, link);
      const omissions = new Omissions();
      const fitted = { ...(await abilitiesOf(link)), omissions, database: into };
      await assertDatabases(link, into === undefined ? databases : [into]);
      const refused = await writeLibraries(link, libraries, options.skipUnknown === true);
      // Indexes cover only database 0, so they are of no use to keys that go elsewhere.
      const lost = (into ?? 0) === 0 ? await writeIndexes(link, indexes, options.skipUnknown === true) : indexes.length;
      omissions.add({ ...unsupported, ...countLibraries(refused), ...countIndexes(lost) });
      if (hasForeignIndexes) output.error(FOREIGN_WARNING);
      const keys = await importKeys(source.requests(fitted), link, (count) => progress.show(count, source.share));
      return `imported ${progress.summary(keys)}${omissions.suffix}`;
    });
  };
  if (origin === undefined) return copy(new FileSource(from, newCodec()), from);
  return Link.use(origin, dialer, async (link) => {
    await warnOfOneNode(link, output);
    return copy(new ServerSource(link, origin.database), link.name, link);
  });
}

async function warnOfOneNode(source: Link, output: Output): Promise<void> {
  // A user who may not read this section can still copy the keys.
  const server = await source.info('server').catch(() => new Map<string, string>());
  if (isRedisClusterNode(server)) output.error(`warning: ${ONE_NODE_ADVICE}\n`);
}

/** Applications' URLs often end in /0. That is the whole server, as long as no other database has keys. */
async function followedServerOf(what: string, url: string, tls: TlsFlags, passwords?: Passwords): Promise<Address> {
  const address = addressOf(url, passwords);
  if (address.database === 0) {
    const databases = await Link.use(address, dialerOf(address.isSecure ? tls : {}, address.isSecure), databasesOf);
    if (databases.every(({ number }) => number === 0)) return { ...address, database: undefined };
  }
  return wholeServerOf(what, url, passwords);
}

async function importAndFollow(from: string, to: string, options: Options, output: Output): Promise<string> {
  const source = await followedServerOf('--follow', from, options);
  const target = await followedServerOf('--follow', to, options, options);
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
    .option('--skip-unknown', 'skip unsupported types instead of failing')
    .addOption(
      new Option('--for <server>', 'write only what this server can load').choices(READERS).default('ringshard'),
    )
    .action((url: string, path: string, options: Options) =>
      report(async () => {
        const origin = addressOf(url, options);
        assertPath(path, 'file');
        return Link.use(origin, dialerOf(options, origin.isSecure), async (link) => {
          await warnOfOneNode(link, output);
          const source = new ServerSource(link, origin.database);
          const survey = await source.survey(false);
          const { unsupported, hasForeignIndexes } = survey;
          const others = describeCounts(unsupported);
          if (others !== '' && options.skipUnknown !== true) {
            throw new Error(`${link.name} has ${others}, which can't be exported; --skip-unknown exports the rest`);
          }
          const omissions = new Omissions();
          omissions.add(unsupported);
          const onKeys = (count: number) => progress.show(count, source.share);
          const exported = await exportKeys(source, survey, path, { reader: options.for, omissions, onKeys });
          const warning = warningsOf(exported) + (hasForeignIndexes ? FOREIGN_WARNING : '');
          progress.end();
          if (warning !== '') output.error(warning);
          return `exported ${progress.summary(exported.keys)}${omissions.suffix}`;
        });
      }),
    );
}

const COLD_KEYS_WARNING =
  "warning: the keys in the disk cache are not in the backup. 'ringshard export' writes them too\n";

function backupCommand({ environment, progress, output, report }: Parts): Command {
  return addPasswordOption(addTlsOptions(new Command('ringshard backup')), environment)
    .description('Save snapshots of a running server or a whole cluster, as RDB files in a new directory.')
    .argument('<url>', `any node: ${URL_FORM}; rediss:// with TLS`)
    .argument('<directory>', 'must be empty or missing')
    .action((url: string, directory: string, options: Options) =>
      report(async () => {
        const origin = wholeServerOf('a backup', url, options);
        assertPath(directory, 'directory');
        const dialer = dialerOf(options, origin.isSecure);
        const { files, keys, bytes, hasColdKeys } = await backUp(origin, dialer, directory, (count) =>
          progress.showLine(() => humanBytes(count)),
        );
        if (hasColdKeys) output.error(COLD_KEYS_WARNING);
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
    .action((directory: string, to: string | undefined, options: Options, command: Command) =>
      report(async () => {
        assertPath(directory, 'directory');
        const target = wholeServerOf('a restore', urlOf(command, to), options);
        const omissions = new Omissions();
        const { keys, time } = await restore(directory, target, {
          dialer: dialerOf(options, target.isSecure),
          replaces: options.replace === true,
          omissions,
          onKeys: (count, share) => progress.show(count, share),
        });
        return `restored ${progress.summary(keys)}, from the backup of ${time}${omissions.suffix}`;
      }),
    );
}

function assertPath(path: string, kind: string): void {
  if (isUrl(path)) throw new UsageError(`a URL is given in place of the ${kind}`);
}
