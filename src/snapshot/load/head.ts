/** What a file in Redis's format says of itself, before its first key: for who must know that before any key is loaded. */
import { closeSync, openSync, readSync } from 'node:fs';
import { Engine, reserveMemory } from '../../wasm/engine.js';
import { Decoder } from '../rdb/decoder.js';

/** More than any file may have: none is refused for that here. */
const DATABASES = 256;

/** Throws an Error with one line. */
export function readHead(module: WebAssembly.Module, path: string): Readonly<Record<string, Uint8Array>> {
  const fd = openSync(path, 'r');
  try {
    const options = { shards: 1, databases: DATABASES, hashKey: [0n, 0n], now: 0 } as const;
    const decoder = new Decoder(new Engine(module, reserveMemory()), (into) => readSync(fd, into), options);
    decoder.begin();
    // There is no room for a key, so it stops at the first.
    decoder.setRoom(0, 0, 0);
    decoder.next();
    return decoder.aux;
  } finally {
    closeSync(fd);
  }
}
