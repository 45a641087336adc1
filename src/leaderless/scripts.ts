/** EVAL and EVAL_RO on a register's value. */
import { createHash } from 'node:crypto';
import type { Command } from '../commands/table.js';
import { TEXTS } from '../commands/texts.js';
import type { RegisterCommand } from '../message/registers.js';
import { fail } from '../script/convert/errors.js';
import { ALLOW_OOM, NO_WRITES, UNDECLARED } from '../script/flags.js';
import type { ScriptHost, ScriptResult, ScriptRun } from '../script/run.js';
import { runScript } from '../script/runner.js';
import type { Budget } from './limits.js';
import type { Scratch } from './scratch.js';

const RESTRICTED = '-NOPERM only users without restrictions can run scripts in the leaderless database\r\n';

const refusal = (reply: string): ScriptResult => ({ reply, failure: undefined, effects: undefined });

/** The arguments are the name, the source, 1, the key and the script's own. The caller has opened a journal. */
export function evaluate(
  { args, protocol, rules, flags = UNDECLARED }: RegisterCommand,
  scratch: Scratch,
  budget: Budget,
  isFull: boolean,
  wallClockMs: number,
): ScriptResult {
  if (rules !== undefined) return refusal(RESTRICTED);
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
    user: undefined,
    // Without databases, every SELECT fails.
    conditions: { level: 255, writeRefusal: undefined, isFull, databases: 0, hasLog: false, allowsDebug: false },
    seed: (Math.random() * 2 ** 30) | 0,
    isMonitored: false,
  };
  const host: ScriptHost = { ask: (command) => answer(command, wallClockMs), beforeCompile: budget.beforeCompile };
  return runScript(run, scratch, host, budget, () => undefined);
}

/** A script may run several times before its result is chosen, so it must have no effect but on its key. */
function answer({ name }: Command, nowMs: number): string {
  if (name !== 'time') fail(`a script in the leaderless database can't call '${name}'`);
  const parts = [Math.floor(nowMs / 1000), (nowMs % 1000) * 1000].map(String);
  return `*2\r\n${parts.map((part) => `$${part.length}\r\n${part}\r\n`).join('')}`;
}
