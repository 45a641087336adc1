/** Reads the aux fields at the start of an RDB file without loading any key. */
import { closeSync, openSync, readSync } from 'node:fs';
import { Engine } from '../../../shards/wasm/engine.js';
import { reserveMemory } from '../../../shards/wasm/memory.js';
import { Decoder } from '../rdb/decoder.js';

/** Aux field with the `run_id` of the server whose keys a file has. */
export const RUN_FIELD = 'ringshard-run';
/** High enough that no file is rejected for its database numbers. */
const DATABASES = 256;

/** Throws an Error with a one-line message if the file is unreadable. */
export function readHead(module: WebAssembly.Module, path: string): Readonly<Record<string, Uint8Array>> {
  const fd = openSync(path, 'r');
  try {
    const options = { shards: 1, databases: DATABASES, hashKey: [0n, 0n], now: 0 } as const;
    const decoder = new Decoder(new Engine(module, reserveMemory()), (into) => readSync(fd, into), options);
    decoder.begin();
    // With an empty output buffer the decoder stops at the first key.
    decoder.setBuffer(0, 0, 0);
    decoder.next();
    return decoder.aux;
  } finally {
    closeSync(fd);
  }
}
