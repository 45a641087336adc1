/** Decodes a request with very many arguments in slices, before router.ts routes it like any other. */
import { textOfBytes } from '../../config/index.js';
import { FrameArguments } from '../../message/frames.js';
import type { CommandContext } from '../handler.js';
import type { Steps } from '../scheduling/slices.js';

const ARGS_PER_STEP = 32;

/** Copies the arguments of the frame at address `frame`, as bytes and as text. */
export function* decodeArguments(memory: Uint8Array, frame: number): Steps<Pick<CommandContext, 'args' | 'words'>> {
  const cursor = new FrameArguments(memory, frame);
  // Allocated whole, because growing a long array copies it.
  const args = new Array<Uint8Array>(cursor.left);
  yield;
  const words = new Array<string>(cursor.left);
  for (let i = 0; i < args.length; i++) {
    if (i % ARGS_PER_STEP === 0) yield;
    // Small Buffers share a pool, so there is no ArrayBuffer per argument to collect.
    const arg = Buffer.from(cursor.peek());
    args[i] = arg;
    words[i] = textOfBytes(arg);
    cursor.skip();
  }
  return { args, words };
}
