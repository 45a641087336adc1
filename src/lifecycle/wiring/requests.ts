/** Builds the path of a request: acceptor, dispatcher, and a port for each shard. */

import { GATHER_BUFFER_BYTES, Gatherer } from '../../acceptor/connection/gather.js';
import type { Environment } from '../../acceptor/environment.js';
import { abandonReads } from '../../acceptor/internal/abandon.js';
import { HASH_BUFFER_BYTES, InternalRequests } from '../../acceptor/internal/internal-requests.js';
import { LockScheduler } from '../../acceptor/internal/locking/lock-scheduler.js';
import type { RequestParts } from '../../acceptor/internal/parts.js';
import { ShardPort } from '../../acceptor/shards/shard-port.js';
import type { AcceptorOptions } from '../../acceptor/turn/acceptor.js';
import { Acceptor } from '../../acceptor/turn/acceptor.js';
import { Dispatcher } from '../../acceptor/turn/dispatcher.js';
import { logBufferBytes } from '../../config/index.js';
import type { KeyNote } from '../../rings/messages/notes.js';
import { KEY_NOTES, readNotes } from '../../rings/messages/notes.js';
import type { SlowNote } from '../../rings/messages/slow.js';
import { readSlowNote, SLOW_NOTES } from '../../rings/messages/slow.js';
import { limitLitter } from '../../shards/wasm/litter.js';
import { isSignal, type OnSignal } from '../../shards/wasm/waiting.js';
import type { Memories } from '../memories.js';

interface RequestOptions extends Pick<AcceptorOptions, 'commands' | 'onBroken' | 'onLostInput' | 'onBlockedAtLimit'> {
  readonly memories: Memories;
  readonly onSlow: (note: SlowNote) => void;
  readonly onSignal: OnSignal;
  readonly onKeyNotes: (notes: readonly KeyNote[]) => void;
}

export function makeRequestParts({ config, now, log }: Environment, options: RequestOptions): RequestParts {
  const { memories, commands, onBroken, onLostInput, onBlockedAtLimit, onSlow, onSignal, onKeyNotes } = options;
  const { acceptor: engine } = memories;
  const allocate = (bytes: number): number => engine.exports.takeRoom(bytes) >>> 0;
  const ports = memories.shards.map((shard, i) => new ShardPort(i, shard));
  const onNotes = (notes: readonly KeyNote[]): void => {
    for (const { event, key } of notes) {
      if (isSignal(event) && key !== undefined) onSignal(event, new DataView(key.buffer), key.byteOffset);
    }
    onKeyNotes(notes);
  };
  // A locked shard reports through its port, a shard's thread through its reply ring.
  for (const port of ports) {
    port.onSlow = onSlow;
    port.engine.onSignal = onSignal;
    port.onKeyNotes = onNotes;
  }
  const dispatcher: Dispatcher = new Dispatcher({
    engine,
    ports,
    gatherer: new Gatherer(engine, allocate(GATHER_BUFFER_BYTES)),
    dispatch: config.current.dispatch,
    now,
    onInternal: (reply) => {
      const { exchange, part } = reply;
      if (exchange === SLOW_NOTES) onSlow(readSlowNote(part.from.subarray(part.start, part.end)));
      else if (exchange === KEY_NOTES) onNotes(readNotes(part.from.subarray(part.start, part.end)));
      else internal.onReply(reply);
    },
  });
  if (config.current.debugDispatchSeed !== 0) changeLanesAtRandom(dispatcher, config.current.debugDispatchSeed);
  const internal = new InternalRequests(engine, dispatcher, allocate(HASH_BUFFER_BYTES));
  limitLitter(Math.min(config.requestBudget, logBufferBytes(config.current.maxmemory)));
  const outputPause = (): number => config.current.clientOutputPause;
  const acceptor = new Acceptor({
    engine,
    dispatcher,
    commands,
    outputPause,
    onBroken,
    onLostInput,
    onBlockedAtLimit,
    inputLimit: () => config.current.clientQueryBufferLimit,
    inputTotalLimit: () => config.inputTotalLimit,
    requestBudget: config.requestBudget,
    abandon: (connection) => abandonReads(internal, ports.length, connection),
  });
  return { acceptor, dispatcher, internal, locks: new LockScheduler(engine, dispatcher, internal, now, log), ports };
}

/** For tests of `dispatch auto`: before one turn in four, the lane changes. */
function changeLanesAtRandom(dispatcher: Dispatcher, seed: number): void {
  if (dispatcher.dispatch !== 'auto') return;
  let state = seed;
  dispatcher.reviewLane = (time) => {
    state = (Math.imul(state, 1664525) + 1013904223) >>> 0;
    dispatcher.useRings(state >>> 30 === 0 ? !dispatcher.usesRings : dispatcher.usesRings, time);
  };
}
