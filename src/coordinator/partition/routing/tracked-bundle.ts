/**
 * The requests of a RESP3 client with CLIENT TRACKING. This node does not hear of changes in other groups, so each read
 * is invalidated at once. The message travels as a part of the reply: in the client's queue of invalidations it would
 * wait for all later requests in flight, and the client would use the value meanwhile.
 */
import { invalidationText } from '../../../acceptor/clients/tracking/tracking.js';
import { eachKey } from '../../../config/commands/find-keys.js';
import { commandByName } from '../../../config/commands/table.js';
import { Bundle } from './bundle.js';
import { WholeBundle } from './whole-bundle.js';

function tracked(Base: typeof Bundle): typeof Bundle {
  return class extends Base {
    protected override takeReply(bytes: Buffer, start: number, end: number): void {
      const keys = keysReadBy(this.nextWords());
      const message = keys?.length === 0 ? '' : invalidationText(keys, true);
      const reply = Buffer.concat([bytes.subarray(start, end), Buffer.from(message, 'latin1')]);
      super.takeReply(reply, 0, reply.length);
    }
  };
}

export const TrackedBundle: typeof Bundle = tracked(Bundle);
export const TrackedWholeBundle: typeof Bundle = tracked(WholeBundle);

/** Null stands for all keys. */
function keysReadBy([name = '', ...args]: readonly string[]): string[] | null {
  const command = commandByName(name);
  if (command === undefined || command.subcommands.size !== 0) return null;
  return command.flags.has('write') ? [] : Array.from(eachKey(command, args), ({ key }) => key);
}
