/**
 * `ringshard backup` (docs/operate/backups.md) downloads a snapshot of each group. Bins may move meanwhile, so each
 * snapshot says which it has, and groups are asked again until every bin is in one.
 */

import { renameSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { listDirectory } from '../../../base/files/list-directory.js';
import { makeDirectory, syncDirectory } from '../../../base/files/sync-directory.js';
import { sum } from '../../../base/sum.js';
import { BINS } from '../../../engine/layout/bins.js';
import { COVERAGE_FIELD } from '../../../lifecycle/snapshot/file.js';
import { readHead } from '../../../lifecycle/snapshot/load/head.js';
import { compileEngine } from '../../../shards/wasm/load.js';
import { beforeStopSignal } from '../../shared/signals.js';
import type { Address } from '../address.js';
import { FileSource } from '../file-source.js';
import { Link } from '../link.js';
import { newCodec } from '../source.js';
import { checkedCount } from './count.js';
import { type DownloadOptions, downloadGroup, GroupFailure } from './download.js';
import { findGroups, type Group } from './groups.js';
import { type BackupFile, checksumOf, keyFilter, writeManifest } from './manifest.js';

/** The suffix of the files until all are verified. */
const UNFINISHED = '.tmp';
const ROUNDS_MAX = 20;
/** How long groups are asked again after the first that gave no snapshot. It is longer than an election. */
const PATIENCE_MS = 3000;
const RETRY_MS = 1000;

interface Snapshot {
  readonly name: string;
  /** By bin: its epoch if the snapshot has it, else at most 0. Undefined if it has all keys. */
  readonly coverage: readonly number[] | undefined;
}

interface Totals {
  readonly files: number;
  readonly keys: number;
  readonly bytes: number;
}

/** The directory must be empty or missing. After a failure or a signal, it is empty. */
export async function backUp(address: Address, directory: string, options: DownloadOptions): Promise<Totals> {
  const server = await Link.use(address, options.dialer, (link) => link.info('server'));
  // The snapshot of another server may be that of one shard, and would pass for all keys.
  if (!server.has('ringshard_version'))
    throw new Error("this server is not ringshard: 'ringshard export' writes its keys to a file");
  makeDirectory(directory);
  if (listDirectory(directory).length !== 0)
    throw new Error(`${directory} is not empty: each backup needs a directory of its own`);
  const backup = new Backup(address, directory, options);
  const stopListening = beforeStopSignal(() => backup.remove());
  try {
    return await backup.run();
  } catch (error) {
    backup.remove();
    throw error;
  } finally {
    stopListening();
  }
}

/** By bin, the snapshot to restore it from: of those with its latest owner, the last. Undefined if none has it. */
export function chooseSnapshots<One extends Pick<Snapshot, 'coverage'>>(all: readonly One[]): (One | undefined)[] {
  return Array.from({ length: BINS }, (_, bin) => {
    const epochs = all.map(({ coverage }) => (coverage === undefined ? 1 : (coverage[bin] ?? 0)));
    return all[epochs.lastIndexOf(Math.max(1, ...epochs))];
  });
}

class Backup {
  readonly #address: Address;
  readonly #directory: string;
  readonly #options: DownloadOptions;
  /** Oldest first. */
  readonly #snapshots: Snapshot[] = [];
  /** The size of each download that has begun, by the name of its file. */
  readonly #sizes = new Map<string, number>();

  constructor(address: Address, directory: string, options: DownloadOptions) {
    this.#address = address;
    this.#directory = directory;
    this.#options = options;
  }

  async run(): Promise<Totals> {
    const time = new Date().toISOString();
    const chosen = await this.#collect();
    const files = [...new Set(chosen)].map((snapshot): BackupFile => {
      const { name, coverage } = snapshot;
      const bins = [...chosen.keys()].filter((bin) => chosen[bin] === snapshot);
      return { name, checksum: checksumOf(this.#unfinished(name)), bins: coverage && bins };
    });
    const engine = newCodec();
    let keys = 0;
    for (const file of files) {
      const source = new FileSource(this.#unfinished(file.name), engine, { keeps: keyFilter(file) });
      keys += checkedCount(file, await source.survey(false));
    }
    const bytes = sum(files.map(({ name }) => statSync(this.#unfinished(name)).size));
    for (const { name } of files) renameSync(this.#unfinished(name), join(this.#directory, name));
    for (const name of this.#sizes.keys()) rmSync(this.#unfinished(name), { force: true });
    syncDirectory(this.#directory);
    writeManifest(this.#directory, { time, files });
    return { files: files.length, keys, bytes };
  }

  remove(): void {
    for (const name of this.#sizes.keys()) {
      for (const path of [this.#unfinished(name), join(this.#directory, name)]) rmSync(path, { force: true });
    }
  }

  #unfinished(name: string): string {
    return join(this.#directory, name + UNFINISHED);
  }

  /** Resolves to the snapshot of each bin. */
  async #collect(): Promise<Snapshot[]> {
    let chosen = chooseSnapshots(this.#snapshots);
    let giveUpAt: number | undefined;
    for (let round = 1; round <= ROUNDS_MAX; round++) {
      const groups = await findGroups(this.#address, this.#options.dialer);
      const wanted = groups.filter(({ bins }) => bins?.some((bin) => chosen[bin] === undefined) ?? true);
      const results = await Promise.allSettled(wanted.map((group) => this.#download(group, round)));
      const errors: Error[] = results.flatMap((result) => (result.status === 'rejected' ? result.reason : []));
      const fatal = errors.find((error) => !(error instanceof GroupFailure));
      if (fatal !== undefined) throw fatal;
      chosen = chooseSnapshots(this.#snapshots);
      if (!chosen.includes(undefined)) return chosen as Snapshot[];
      if (errors.length !== 0) {
        giveUpAt ??= performance.now() + PATIENCE_MS;
        if (performance.now() >= giveUpAt) throw errors[0];
      }
      await sleep(RETRY_MS);
    }
    throw new Error("some slots were moving at each attempt: see 'ringshard cluster status'");
  }

  async #download(group: Group, round: number): Promise<void> {
    const isRepeated = this.#snapshots.some(({ name }) => name === nameOf(group, ''));
    const name = nameOf(group, isRepeated ? `-${round}` : '');
    const path = this.#unfinished(name);
    this.#sizes.set(name, 0);
    const onBytes = (bytes: number): void => this.#options.onBytes(sum(this.#sizes.set(name, bytes).values()));
    await downloadGroup(group, path, { ...this.#options, onBytes });
    const field = readHead(compileEngine(), path)[COVERAGE_FIELD];
    if (field === undefined && group.id !== undefined)
      throw new Error(`a node of group ${group.id} is too old for a backup: upgrade it, or use 'ringshard export'`);
    this.#snapshots.push({ name, coverage: field && JSON.parse(Buffer.from(field).toString()) });
  }
}

function nameOf({ id }: Group, suffix: string): string {
  return `${id === undefined ? 'dump' : `group-${encodeURIComponent(id)}`}${suffix}.rdb`;
}
