/** EVAL and EVAL_RO on a register's value. */
import { createHash } from 'node:crypto';
import { bulk } from '../../../base/bulk.js';
import { eachKey } from '../../../config/commands/find-keys.js';
import { keyAccess } from '../../../config/commands/key-spec.js';
import type { Command } from '../../../config/commands/table.js';
import { TEXTS } from '../../../config/commands/texts.js';
import { fail } from '../../../coordinator/transactions/runner/convert/errors.js';
import { ALLOW_OOM, NO_WRITES, UNDECLARED } from '../../../coordinator/transactions/runner/flags.js';
import type { Denial, ScriptHost, ScriptResult, ScriptRun } from '../../../coordinator/transactions/runner/run.js';
import { runScript } from '../../../coordinator/transactions/runner/runner.js';
import type { KeyRules, RegisterCommand } from '../../../rings/messages/registers.js';
import type { Budget } from './limits.js';
import type { Scratch } from './scratch.js';

const refusal = (reply: string): ScriptResult => ({ reply, failure: undefined, effects: undefined });

/** The arguments are the name, the source, 1, the key and the script's own. The caller has opened a journal. */
export function evaluate(
  { args, protocol, rules, flags = UNDECLARED }: RegisterCommand,
  scratch: Scratch,
  budget: Budget,
  isFull: boolean,
  wallClockMs: number,
): ScriptResult {
  if (isFull && (flags & (UNDECLARED | NO_WRITES | ALLOW_OOM)) === 0) return refusal(TEXTS.OUT_OF_MEMORY);
  const [name = '', source = ''] = args;
  const run: ScriptRun = {
    code: { sha: createHash('sha1').update(source, 'latin1').digest('hex'), source },
    functionName: undefined,
    flags: name.length > 'eval'.length ? flags | NO_WRITES : flags,
    keys: args.slice(3, 4),
    args: args.slice(4),
    database: 0,
    protocol,
    user: rules && { name: rules.user, selectors: [] },
    // Without databases, every SELECT fails.
    conditions: { level: 255, writeRefusal: undefined, isFull, databases: 0, hasLog: false, allowsDebug: false },
    seed: (Math.random() * 2 ** 30) | 0,
    isMonitored: false,
  };
  const host: ScriptHost = { ask: (command) => answer(command, wallClockMs), beforeCompile: budget.beforeCompile };
  return runScript(run, scratch, host, budget, (_user, command, words) => denialOf(rules as KeyRules, command, words));
}

/** Other keys than the script's own are refused later, whatever the rules are. */
function denialOf({ user, selectors }: KeyRules, command: Command, args: readonly string[]): Denial | undefined {
  const { id, name } = command;
  const able = selectors.filter(({ commands }) => (((commands[id >> 5] as number) >>> (id & 31)) & 1) !== 0);
  const needed = [...eachKey(command, args)].map(({ spec }) => keyAccess(spec.uses));
  if (able.some(({ allows }) => needed.every((access) => allows[access]))) return undefined;
  const reason = able.length === 0 ? 'command' : 'key';
  const text =
    reason === 'key'
      ? 'No permissions to access a key'
      : `User ${user} has no permissions to run the '${name}' command`;
  return { reason, object: name, error: `ERR ACL failure in script: ${text}` };
}

/** A script may run several times before its result is chosen, so it must have no effect but on its key. */
function answer({ name }: Command, nowMs: number): string {
  if (name !== 'time') fail(`a script in the leaderless database can't call '${name}'`);
  const parts = [Math.floor(nowMs / 1000), (nowMs % 1000) * 1000].map(String);
  return `*2\r\n${parts.map(bulk).join('')}`;
}
