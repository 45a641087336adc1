/** Turns a sleeping call whose keys are leaving this node's group into a request that can be routed again. */
import { isWord } from '../commands/find-keys.js';
import { readFrame } from '../message/frames.js';
import type { Engine } from '../wasm/engine.js';
import { Displaced } from '../clients/handler.js';
import type { Call } from './call.js';

/** The request keeps what its first attempt has fixed, such as the ID that `$` stood for, and the rest of its timeout. */
export function displace({ bytes }: Engine, { command, frame, deadline }: Call): Displaced {
  const args = [...readFrame(bytes, frame).args];
  if (deadline === undefined || deadline === Number.POSITIVE_INFINITY) return new Displaced(args);
  const ms = Math.max(Math.ceil(deadline - performance.now()), 1);
  if (command.group !== 'stream') {
    const at = command.name.endsWith('mpop') ? 0 : command.name === 'blmovem' ? 4 : args.length - 1;
    args[at] = Buffer.from(((ms + 0.5) / 1000).toFixed(4));
    return new Displaced(args);
  }
  for (let at = 0; at < args.length && !isWord(args[at], 'streams'); at++) {
    if (isWord(args[at], 'group')) at += 2;
    else if (isWord(args[at], 'block')) args[++at] = Buffer.from(`${ms}`);
  }
  return new Displaced(args);
}
