/**
 * Presents a request with very many arguments as arrays, so that handlers/router.ts routes it like any other. The
 * arrays are views of the frame, valid until the request is answered. Their elements are copies.
 */

import type { CommandContext } from '../../acceptor/clients/handler.js';
import type { Steps } from '../../acceptor/scheduling/slices.js';
import { lazyArray } from '../../base/lazy-array.js';
import { textOfBytes } from '../../config/index.js';
import { FrameArguments, spellingOf } from '../../rings/messages/frames.js';
import { copyOf } from '../../shards/wasm/copy.js';

const ARGS_PER_STEP = 512;

/** The arguments of the frame at address `frame`, as bytes and as text. */
export function* decodeArguments(
  memory: Uint8Array,
  frame: number,
): Steps<Pick<CommandContext, 'args' | 'words' | 'spelling'>> {
  const view = yield* indexArguments(memory, frame);
  return {
    args: view((bytes) => copyOf(bytes, 0, bytes.length)),
    words: view(textOfBytes),
    spelling: spellingOf(memory, frame),
  };
}

/** Makes an array that decodes an argument whenever it is read. */
type View = <T>(decode: (bytes: Uint8Array) => T) => readonly T[];

export function* indexArguments(memory: Uint8Array, frame: number): Steps<View> {
  const cursor = new FrameArguments(memory, frame);
  const addresses = new Uint32Array(cursor.left);
  for (let i = 0; i < addresses.length; i++, cursor.skip()) {
    if (i % ARGS_PER_STEP === 0) yield;
    addresses[i] = cursor.at;
  }
  return (decode) => lazyArray((i) => decode(cursor.peek(addresses[i])), 0, addresses.length);
}
