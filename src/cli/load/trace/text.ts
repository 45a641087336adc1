/** Turns the bytes of a trace into text: decompresses them, drops a byte-order mark, converts UTF-16 to UTF-8. */

import { pipeline, Readable } from 'node:stream';
import { createGunzip, createZstdDecompress } from 'node:zlib';
import { IS_CURRENT_NODE } from '../../../base/system/runtime.js';
import { orderOfUtf16 } from '../../../config/text/text-file.js';
import { TraceError } from './request.js';

type Chunks = AsyncIterable<Buffer>;

const START_BYTES = 4;
const CHUNK_BYTES = 64 * 1024;

/** By their first bytes, in hexadecimal. */
const UNREADABLE: readonly (readonly [RegExp, string])[] = [
  [/^28b52ffd/, "it is compressed with zstd: pipe it through 'zstd -dc' into --trace -"],
  [/^fd377a58/, "it is compressed with xz: pipe it through 'xz -dc' into --trace -"],
  [/^425a683/, "it is compressed with bzip2: pipe it through 'bzip2 -dc' into --trace -"],
  [/^504b0304/, 'it is a zip archive or a workbook: unpack it, or save it as CSV'],
  [/^(fffe0000|0000feff)/, 'it is UTF-32: save it as UTF-8'],
];

/** The pieces have one byte per character, so that binary keys stay as they are. */
export async function* textOf(bytes: Chunks): AsyncGenerator<string> {
  let [start, chunks] = await peek(bytes);
  if (start.startsWith('1f8b')) [start, chunks] = await peek(decompress(chunks, 'gzip'));
  else if (start.startsWith('28b52ffd') && IS_CURRENT_NODE) [start, chunks] = await peek(decompress(chunks, 'zstd'));
  for (const [pattern, message] of UNREADABLE) if (pattern.test(start)) throw new TraceError(message);
  const order = orderOfUtf16(Buffer.from(start, 'hex'));
  const decoder = order === undefined ? undefined : new TextDecoder(order === 'little' ? 'utf-16le' : 'utf-16be');
  let from = start.startsWith('efbbbf') ? 3 : 0;
  for await (const chunk of chunks) {
    const plain = decoder === undefined ? chunk : Buffer.from(decoder.decode(chunk, { stream: true }));
    yield plain.toString('latin1', from);
    from = 0;
  }
}

/** The first bytes in hexadecimal, and all chunks, of which the first has those bytes. */
async function peek(chunks: Chunks): Promise<[string, Chunks]> {
  const rest = chunks[Symbol.asyncIterator]();
  let first = Buffer.alloc(0);
  while (first.length < START_BYTES) {
    const next = await rest.next();
    if (next.done === true) break;
    first = Buffer.concat([first, next.value]);
  }
  async function* all(): AsyncGenerator<Buffer> {
    yield first;
    yield* { [Symbol.asyncIterator]: () => rest };
  }
  return [first.toString('hex', 0, START_BYTES), all()];
}

async function* decompress(chunks: Chunks, format: 'gzip' | 'zstd'): AsyncGenerator<Buffer> {
  const stream = (format === 'gzip' ? createGunzip : createZstdDecompress)({ chunkSize: CHUNK_BYTES });
  try {
    // The iteration gets the pipeline's errors too.
    yield* pipeline(Readable.from(chunks, { objectMode: false }), stream, () => {});
  } catch (error) {
    const { code = '', message } = error as NodeJS.ErrnoException;
    if (!/^Z(STD)?_/.test(code)) throw error;
    throw new TraceError(`the ${format} data is ${code === 'Z_BUF_ERROR' ? 'cut off' : `damaged (${message})`}`);
  }
}
