/** Which engine commands a script may call while it is applied from an entry of levels 4 to 7. This never changes. */
import { type Command, commandId } from './table.js';

/** Later commands (numbers.ts) are refused. */
const LAST_AUDITED = commandId('xinfo|consumers');

const NODE_DEPENDENT: ReadonlySet<number> = new Set(
  'dbsize randomkey dump object|encoding object|freq object|idletime memory|usage pfdebug pfselftest'
    .split(' ')
    .map((name) => commandId(name)),
);

export function isDeterministic({ id }: Command): boolean {
  return id <= LAST_AUDITED && !NODE_DEPENDENT.has(id);
}

/** The refusal, in RESP. */
export function notDeterministic({ name }: Command): string {
  return (
    `-ERR '${name}' is not allowed in a script that writes when there is a log, ` +
    'because its reply can differ between nodes and replays. Pass its result as an argument\r\n'
  );
}
