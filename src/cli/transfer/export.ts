/** Writes a source's keys to an RDB file. */
import { NewFile } from '../../files/new-file.js';
import { Encoder } from '../../snapshot/rdb/encoder.js';
import { recordSize, writeRecordHead } from '../../snapshot/rdb/snapshot-key.js';
import { VERSION } from '../../version.js';
import { Engine, reserveMemory } from '../../wasm/engine.js';
import { compileEngine } from '../../wasm/load.js';
import { SeenKeys } from './seen-keys.js';
import type { Entry, Source } from './source.js';

/** The maximum total size of values encoded in one call, because the codec's memory is limited. */
const GROUP_BYTES = 64 * 1024 * 1024;

/** Resolves to the number of keys. An existing file is replaced only once the new one is complete. */
export async function exportKeys(source: Source, path: string, onKeys: (keys: number) => void): Promise<number> {
  const file = new NewFile(path);
  try {
    file.removeLeftovers();
    const engine = new Engine(compileEngine(), reserveMemory());
    const encoder = new Encoder(engine, (piece) => file.write(piece));
    encoder.begin({ 'ringshard-ver': VERSION, 'redis-bits': '64', ctime: String(Math.floor(Date.now() / 1000)) });
    const isNew = newOnly(engine);
    for await (const entries of source.read()) {
      for (const group of groupsOf(entries.filter(isNew))) {
        const records = recordsOf(group);
        encoder.add(records, 0, records.length);
      }
      onKeys(encoder.keys);
    }
    encoder.end();
    file.finish();
    return encoder.keys;
  } catch (error) {
    file.abandon();
    throw error;
  }
}

/** Filters out duplicates: SCAN may return a key twice, and Redis rejects a file with duplicate keys. */
function newOnly(engine: Engine): (entry: Entry) => boolean {
  const seen = new SeenKeys(engine);
  let last = -1;
  return ({ database, key }) => {
    if (database !== last) seen.clear();
    last = database;
    return seen.add(key);
  };
}

function* groupsOf(entries: readonly Entry[]): Generator<readonly Entry[]> {
  let group: Entry[] = [];
  let bytes = 0;
  for (const entry of entries) {
    if (group.length !== 0 && bytes + entry.value.length > GROUP_BYTES) {
      yield group;
      group = [];
      bytes = 0;
    }
    group.push(entry);
    bytes += entry.value.length;
  }
  if (group.length !== 0) yield group;
}

function recordsOf(entries: readonly Entry[]): Buffer {
  const now = Date.now();
  const keys = entries.map(({ ttl, ...key }) => ({ ...key, expiry: ttl === 0 ? 0 : now + ttl }));
  const records = Buffer.alloc(keys.reduce((sum, key) => sum + recordSize(key), 0));
  let at = 0;
  for (const key of keys) {
    const size = recordSize(key);
    key.value.copy(records, writeRecordHead(records, at, key, size));
    at += size;
  }
  return records;
}
