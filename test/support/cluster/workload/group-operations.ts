/**
 * Transactions and scripts on a group: a register whose value is stored in three keys, of different slots unless its name is a hash tag. A read of
 * unequal keys returns a value that nobody wrote, so a torn group is not linearizable.
 */
import { createHash } from 'node:crypto';
import type { RegisterInput, RegisterOutput } from '../../linearizable/models.js';
import type { Random } from '../../random.js';
import type { Word } from '../../raw-client.js';
import { mapped, type Outcome, REFUSED } from './outcome.js';
import type { Session } from './session.js';

const READ = `local old = {} for i = 1, 3 do old[i] = redis.call('GET', ARGV[1] .. ':' .. i) end`;
const WRITE = `for i = 1, 3 do redis.call('SET', ARGV[1] .. ':' .. i, ARGV[2]) end`;
const GET = `${READ} return old`;
const SWAP = `${READ} ${WRITE} return old`;
const CAS = `${READ} if (old[2] or '') ~= ARGV[3] then return 0 end ${WRITE} return 1`;

export interface GroupOperation {
  readonly input: RegisterInput;
  readonly perform: () => Promise<Outcome<RegisterOutput>>;
}

const keysOf = (group: string): string[] => [1, 2, 3].map((i) => `${group}:${i}`);

function commonValue(reply: unknown): string | null {
  const [first = null, ...others] = reply as (string | null)[];
  return others.every((other) => other === first) ? first : `torn ${JSON.stringify(reply)}`;
}

export async function readGroup(session: Session, group: string): Promise<Outcome<string | null>> {
  return mapped(await session.resp('MGET', ...keysOf(group)), commonValue);
}

/** The keys are undeclared, except one that routes the script to a tagged group. */
async function runScript(session: Session, source: string, group: string, ...rest: Word[]): Promise<Outcome<unknown>> {
  const args = [...(group.startsWith('{') ? [1, group] : [0]), group, ...rest];
  const outcome = await session.resp('EVALSHA', createHash('sha1').update(source).digest('hex'), ...args);
  return outcome.kind === 'refused' ? session.resp('EVAL', source, ...args) : outcome;
}

export async function groupOperation(
  random: Random,
  session: Session,
  group: string,
  value: string,
): Promise<GroupOperation> {
  const each = (command: string, ...args: Word[]) => keysOf(group).map((key) => [command, key, ...args]);
  const returningValues = (input: RegisterInput, send: () => Promise<Outcome<unknown>>): GroupOperation => ({
    input,
    perform: async () => mapped(await send(), commonValue),
  });
  switch (random.below(9)) {
    case 0:
      return { input: { op: 'get' }, perform: () => readGroup(session, group) };
    case 1:
      return returningValues({ op: 'get' }, () => session.transaction(each('GET')));
    case 2:
      return returningValues({ op: 'get' }, () => runScript(session, GET, group));
    case 3:
      return returningValues({ op: 'swap', value }, () => session.transaction(each('GETSET', value)));
    case 4:
      return returningValues({ op: 'swap', value }, () => runScript(session, SWAP, group, value));
    case 5: {
      const pairs = keysOf(group).flatMap((key) => [key, value]);
      return {
        input: { op: 'set', value },
        perform: async () => mapped(await session.resp('MSET', ...pairs), Boolean),
      };
    }
    case 6:
      return afterRead(await readGroup(session, group), value, async (expected) =>
        mapped(await runScript(session, CAS, group, value, expected ?? ''), Boolean),
      );
    default: {
      const watching = await session.resp('WATCH', random.pick(keysOf(group)));
      return afterRead(watching.kind === 'known' ? await readGroup(session, group) : REFUSED, value, async () => {
        const outcome = await session.transaction(each('SET', value));
        // A write between WATCH and the read also aborts, so null says nothing about the value.
        return outcome.kind === 'known' && outcome.value === null ? REFUSED : mapped(outcome, Boolean);
      });
    }
  }
}

/** A compare-and-set against the value that was read. */
function afterRead(
  read: Outcome<string | null>,
  value: string,
  send: (expected: string | null) => Promise<Outcome<boolean>>,
): GroupOperation {
  if (read.kind !== 'known') return { input: { op: 'get' }, perform: async () => REFUSED };
  return { input: { op: 'cas', expected: read.value, value }, perform: () => send(read.value) };
}
