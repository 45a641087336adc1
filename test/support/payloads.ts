/** Helpers for tests that take one encoded value through RESTORE and through the decoder of files. */
import { expect } from 'vitest';
import { RDB_FOOTER, RDB_VERSION_VALKEY } from '../../src/engine/layout/rdb.js';
import { RdbError } from '../../src/lifecycle/snapshot/rdb/decoder.js';
import type { Engine } from '../../src/shards/wasm/engine.js';
import { bulkBytes } from './resp.js';
import { decodeFile } from './snapshot.js';
import { Stack } from './stack.js';
import { checkValues, expectNoLeak } from './values.js';

export const BAD_FORMAT = '-ERR Bad data format\r\n';

export async function dump(stack: Stack, key: string | Buffer): Promise<Buffer> {
  return bulkBytes(Buffer.from(await stack.ask('DUMP', key), 'latin1'));
}

/** A file without a checksum whose key `k` has the value of a payload. */
export function fileOf(payload: Buffer): Buffer {
  const signature = payload.at(-RDB_FOOTER) === RDB_VERSION_VALKEY ? 'VALKEY080' : 'REDIS0012';
  const parts = [signature, payload.subarray(0, 1), '\x01k', payload.subarray(1, -RDB_FOOTER), [0xff], Buffer.alloc(8)];
  return Buffer.concat(parts.map((part) => Buffer.from(part)));
}

/**
 * Cuts a payload without a checksum off at each byte from `first` on, and flips each bit. What is accepted must restore
 * again.
 */
export async function expectDamageHandled(codec: Engine, intact: Buffer, first = 1): Promise<void> {
  const stack = new Stack();
  for (let at = first; at < intact.length - RDB_FOOTER; at++) {
    const cut = Buffer.concat([intact.subarray(0, at), intact.subarray(-RDB_FOOTER)]);
    expect(await stack.ask('RESTORE', 'cut', 0, cut), `${at} bytes`).toBe(BAD_FORMAT);
    for (let bit = 0; bit < 8; bit++) {
      const where = `byte ${at}, bit ${bit}`;
      const flipped = Buffer.from(intact);
      flipped[at] = (flipped[at] as number) ^ (1 << bit);
      const reply = await stack.ask('RESTORE', bit, 0, flipped, 'REPLACE');
      if (reply !== '+OK\r\n') expect(reply, where).toBe(BAD_FORMAT);
      else expect(await stack.ask('RESTORE', 'again', 0, await dump(stack, `${bit}`), 'REPLACE'), where).toBe(reply);
      try {
        decodeFile(codec, fileOf(flipped));
      } catch (error) {
        expect(error, where).toBeInstanceOf(RdbError);
      }
    }
    checkValues(stack);
  }
  await expectNoLeak(stack);
}
