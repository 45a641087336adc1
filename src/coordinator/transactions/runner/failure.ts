/** Words a script's error as Redis does, and adds the line of source that raised it. */
import { first, LuaError, LuaTable, type LuaValue, protectedCall, step, tostring, toText } from '../../lua/index.js';
import { COUNTED } from './convert/errors.js';
import { errorLine } from './convert/to-resp.js';
import type { ScriptFailure, ScriptRun } from './run.js';

const TEXT_MAX = 1024;
const SOURCE_LINE_MAX = 120;
/** Client libraries search errors for these words, and would then reconnect or run the script again. */
const SIGNAL_WORDS = /NOSCRIPT|READONLY|LOADING|MOVED|\bASK\b|TRYAGAIN|CLUSTERDOWN|MASTERDOWN|NOAUTH|BUSY/;

/** The failure that a script reports by returning this value, if any. */
export function returnedFailure(value: LuaValue): ScriptFailure | undefined {
  const text = value instanceof LuaTable ? value.get('err') : undefined;
  return typeof text === 'string' ? failureOf(text, value, undefined) : undefined;
}

/** `message` is for the client. */
export function raisedFailure(error: LuaError, run: ScriptRun): { message: string; failure: ScriptFailure } {
  const value = error.value as LuaValue;
  const raised = value instanceof LuaTable ? toText(value.get('err')) : `ERR ${describe(value)}`;
  step(raised?.length ?? 0);
  const place =
    error.line === 0 ? '' : ` script: ${run.functionName ?? run.code.sha}, on ${error.source}:${error.line}.`;
  const text = errorLine(raised ?? 'ERR unknown error') + place;
  const isOwn = error.source === '@user_script' || error.source === '@user_function';
  const sourceLine = isOwn ? lineOf(run.code.source, error.line) : undefined;
  // A restricted user may be meant to run the code without reading it.
  const isShown = sourceLine !== undefined && run.user === undefined && !SIGNAL_WORDS.test(sourceLine);
  return { message: isShown ? `${text} Source: ${sourceLine}` : text, failure: failureOf(text, value, sourceLine) };
}

/** A userdata's `__tostring` may fail too. */
function describe(value: LuaValue): string {
  const results = protectedCall(tostring, [value]);
  return (results instanceof LuaError ? undefined : toText(first(results))) ?? 'unknown error';
}

export function syntaxFailure(text: string): ScriptFailure {
  return { ...failureOf(text, undefined, undefined), isInvalid: true };
}

function failureOf(text: string, value: LuaValue, sourceLine: string | undefined): ScriptFailure {
  const isCounted = value instanceof LuaTable && value.get(COUNTED) === true;
  return { text: text.slice(0, TEXT_MAX), isCounted, isInvalid: false, sourceLine };
}

/** Returns printable ASCII, because some clients decode errors strictly. */
function lineOf(source: string, line: number): string | undefined {
  const text = source.split(/\r\n?|\n\r?/, line)[line - 1]?.trim();
  if (text === undefined) return undefined;
  const shown = text.length > SOURCE_LINE_MAX ? `${text.slice(0, SOURCE_LINE_MAX)}...` : text;
  return shown.replaceAll('\t', ' ').replace(/[^ -~]/g, '?');
}
