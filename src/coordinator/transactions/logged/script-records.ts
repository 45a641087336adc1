/** Converts between the records of an entry (units-entry.ts) and the runs and results of scripts. */

import { FUNCTION, RESULT } from '../../../rings/messages/unit-records.js';
import { Failure } from '../../../rings/messages/value.js';
import { textAt } from '../runner/convert/text.js';
import type { Code, ScriptResult, ScriptRun } from '../runner/run.js';
import { currentFunction, type Scripts } from '../scripts/scripts.js';
import { fromJson, type ResultRecord, type ScriptRecord, type Settings, toJson } from './units-entry.js';

const NO_BODY = new Failure('TRYAGAIN The script has not run, because too many new scripts were logged at once');
const NO_DETAILS: readonly string[] = [];

/** `source` is the script's, if it is known. A function is looked up. */
export function runOf(
  scripts: Scripts,
  { 0: tag, 1: database, 2: protocol, 3: ownFlags, 4: seed, 5: name, 6: keys, 7: args }: ScriptRecord,
  { user, conditions, isMonitored = false }: Settings,
  source: Code | undefined,
): ScriptRun | Failure {
  const called = tag === FUNCTION ? currentFunction(scripts, name, ownFlags) : undefined;
  if (called instanceof Failure) return called;
  const code = called?.code ?? source;
  if (code === undefined) return NO_BODY;
  const flags = called?.flags ?? ownFlags;
  const functionName = called?.functionName;
  return { code, functionName, flags, keys, args, database, protocol, user, conditions, seed, isMonitored };
}

/** Messages may be long and binary, so they follow the JSON instead of being part of it. */
export function resultRecord(
  { code }: ScriptRun,
  result: ScriptResult,
  segments: Uint8Array,
  micros: number,
  wasLong: boolean,
): ResultRecord {
  const { reply, failure, effects, hasWritten } = result;
  const text = typeof reply === 'string' ? reply : textAt(Buffer.from(reply.buffer), 0, reply.length);
  let details = NO_DETAILS;
  if (failure !== undefined || effects !== undefined || wasLong) {
    const heads = effects?.map((effect) => (effect.kind === 'publish' ? { ...effect, message: '' } : effect));
    const messages = effects?.flatMap((effect) => (effect.kind === 'publish' ? [effect.message] : [])) ?? [];
    details = [toJson({ failure, effects: heads, wasLong }), ...messages];
  }
  return [RESULT, hasWritten === true ? code.sha : '', segments, text, details, Math.min(micros, 2 ** 32 - 1)];
}

export function resultOf(
  { 1: sha, 2: commands, 3: reply, 4: details, 5: micros }: ResultRecord,
  hasWoken: boolean,
): ScriptResult {
  const hasWritten = sha !== '';
  if (details[0] === undefined)
    return { reply, failure: undefined, effects: undefined, hasWritten, hasWoken, commands, micros };
  const { failure, effects: heads, wasLong } = fromJson<Partial<ScriptResult>>(details[0]);
  let next = 1;
  const effects = heads?.map((head) =>
    head.kind === 'publish' ? { ...head, message: details[next++] as string } : head,
  );
  return { reply, failure, effects, hasWritten, hasWoken, commands, micros, wasLong };
}
