/** Writes a server's keys, function libraries and search indexes to an RDB file. */

import { chmodSync, realpathSync, statSync } from 'node:fs';
import { NewFile, temporaryName } from '../../base/files/new-file.js';
import { auxOfIndexes } from '../../coordinator/search/stored.js';
import { RUN_FIELD } from '../../lifecycle/snapshot/load/head.js';
import { type Element, readElements, writeElements } from '../../lifecycle/snapshot/rdb/elements.js';
import { Encoder } from '../../lifecycle/snapshot/rdb/encoder.js';
import { type ExactKey, writeRecords } from '../../lifecycle/snapshot/rdb/snapshot-key.js';
import { countIndexes, describeCounts } from '../../lifecycle/snapshot/rdb/types.js';
import type { Engine } from '../../shards/wasm/engine.js';
import { VERSION } from '../../version.js';
import { beforeStopSignal } from '../shared/signals.js';
import { ownValueName } from './fit.js';
import type { LiveSource } from './live-source.js';
import type { Omissions } from './omissions.js';
import { SeenKeys } from './seen-keys.js';
import { newCodec, type Survey } from './source.js';

/** Who must be able to load the file. `redis-json` is a Redis or Valkey that has the JSON type. */
export const READERS = ['ringshard', 'redis', 'redis-json'] as const;

interface ExportOptions {
  readonly reader: (typeof READERS)[number];
  readonly omissions: Omissions;
  readonly onKeys: (keys: number) => void;
}

interface Exported {
  readonly keys: number;
  /** The values in the file that only ringshard can load, by name. */
  readonly own: Readonly<Record<string, number>>;
  /** Of the RDB format, as far as the keys need it. */
  readonly version: number;
}

/** An existing file is replaced only once the new one is complete. */
export async function exportKeys(
  source: LiveSource,
  { libraries, indexes }: Survey,
  path: string,
  { reader, omissions, onKeys }: ExportOptions,
): Promise<Exported> {
  const own: Record<string, number> = {};
  const admit = ({ isPayload, value }: ExactKey): boolean => {
    const name = isPayload ? ownValueName(value) : undefined;
    if (name === undefined) return true;
    if (reader === 'ringshard') own[name] = (own[name] ?? 0) + 1;
    else omissions.needlessKey(name);
    return reader === 'ringshard';
  };
  // The final rename would replace a pipe, a device or a link itself.
  const old = statSync(path, { throwIfNoEntry: false });
  if (old?.isFile() === false) throw new Error(`${path} is not a regular file`);
  const realPath = old === undefined ? path : realpathSync(path);
  const temporary = temporaryName(realPath);
  const file = new NewFile(realPath, { temporary });
  const stopListening = beforeStopSignal(() => file.abandon());
  try {
    if (old !== undefined && old.mode !== statSync(temporary).mode) chmodSync(temporary, old.mode & 0o777);
    file.removeLeftovers();
    const engine = newCodec();
    const encoder = new Encoder(engine, (piece, position) => file.write(piece, position));
    const aux = { 'ringshard-ver': VERSION, 'redis-bits': '64', ctime: String(Math.floor(Date.now() / 1000)) };
    const runId = (await source.links[0]?.info('server'))?.get('run_id') ?? '';
    if (reader !== 'ringshard') omissions.needless(countIndexes(indexes.length));
    encoder.begin({ ...aux, [RUN_FIELD]: runId, ...auxOfIndexes(reader === 'ringshard' ? indexes : []) });
    encoder.addLibraries(libraries);
    const addPart = partCollector(engine, encoder);
    for await (const keys of source.read({
      omissions,
      convertsJson: reader === 'redis-json',
      isWanted: newOnly(engine),
    })) {
      const whole = writeRecords(keys.filter((key) => key.type === undefined && admit(key)));
      encoder.add(whole, 0, whole.length);
      for (const key of keys) if (key.type !== undefined) addPart(key);
      onKeys(encoder.keys);
    }
    omissions.assertAllowed();
    encoder.end();
    file.finish();
    return { keys: encoder.keys, own, version: engine.exports.codecVersion() };
  } catch (error) {
    file.abandon();
    throw error;
  } finally {
    stopListening();
  }
}

/** The first Redis that loads an RDB version, for those that Valkey does not load. */
const FIRST_REDIS: Readonly<Record<number, string>> = { 12: '7.4', 13: '8.6', 14: '8.8' };

/** Lines that tell which servers cannot load the file. */
export function warningsOf({ own, version }: Exported): string {
  const values = describeCounts(own);
  if (values !== '') {
    const advice = '--for redis leaves them out, and --for redis-json converts documents';
    return `warning: Redis cannot load this file, because it has ${values}; ${advice}\n`;
  }
  const first = FIRST_REDIS[version];
  return first === undefined
    ? ''
    : `warning: Redis before ${first} cannot load this file, which has RDB version ${version}\n`;
}

/** Filters out duplicates: SCAN may return a key twice, and Redis rejects a file with duplicate keys. */
function newOnly(engine: Engine): (database: number, key: Buffer) => boolean {
  const seen = new SeenKeys(engine);
  let last = -1;
  return (database, key) => {
    if (database !== last) seen.clear();
    last = database;
    return seen.add(key);
  };
}

/** Keeps a key's parts until the last, because the count comes first. Drops repeated elements and empty keys. */
function partCollector(engine: Engine, encoder: Encoder): (part: ExactKey) => void {
  const seen = new SeenKeys(engine);
  let records: Buffer[] = [];
  let bytes = 0;
  return (part) => {
    if (!part.isNotFirst && part.isNotLast) seen.clear();
    const isWhole = !part.isNotFirst && !part.isNotLast;
    const isNew = ({ name, value }: Element) => seen.add(part.type === 'zset' ? value : name);
    const value = isWhole ? part.value : writeElements(readElements(part.value).filter(isNew));
    records.push(writeRecords([{ ...part, value }]));
    bytes += value.length;
    if (part.isNotLast) return;
    if (bytes !== 0) encoder.addParts(records);
    records = [];
    bytes = 0;
  };
}
