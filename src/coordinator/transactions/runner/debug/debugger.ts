/** The debugger of one run: decides where the script stops, and executes the user's commands there. */
import { LuaError, type LuaValue, NONE, toText, typeName } from '../../../lua/index.js';
import { positions } from '../../../lua/runtime/frames.js';
import { state } from '../../../lua/runtime/state.js';
import type { Calls } from '../calls.js';
import { fail } from '../convert/errors.js';
import { current } from '../redis-table.js';
import type { ScriptResult } from '../run.js';
import {
  evaluate,
  print,
  printAll,
  STATEMENTS_MAX,
  scriptDepths,
  statementLimit,
  trace,
  type Variables,
} from './inspection.js';
import { Listing } from './listing.js';
import type { History, Pause } from './messages.js';
import { Output } from './output.js';
import { showAll, showReply, showValue } from './show.js';
import { isErrorReply, Tape } from './tape.js';

/** By name. The first letter is enough. */
const HELP: Readonly<Record<string, readonly [args: string, text: string]>> = {
  step: ['', 'Go to the next line, also into functions.'],
  next: ['', 'The same as step.'],
  continue: ['', 'Go on to a breakpoint or to the end.'],
  break: ['[line...]', 'List or set breakpoints. -line removes one, 0 all.'],
  list: ['[line [count]]', 'Show the source near a line.'],
  whole: ['', 'Show all of the source.'],
  print: ['[name]', 'Show the variables in scope, or one of them, KEYS or ARGV.'],
  eval: ['code', 'Run Lua, which can read those variables.'],
  redis: ['command', 'Run a command as a part of the script.'],
  trace: ['', 'Show the active functions.'],
  maxlen: ['[bytes]', 'Cut off longer values. 0 turns that off.'],
  abort: ['', 'End the script with an error.'],
  help: ['', 'Show these lines.'],
};
const STEP = 'step over';
const LIST_CONTEXT = 5;
/** What a `redis.call` counts towards STATEMENTS_MAX. */
const CALL_STATEMENTS = 20;

export class Debugger {
  readonly #output = new Output();
  readonly #listing: Listing;
  readonly #history: History;
  readonly #tape: Tape;
  readonly #pause: Pause;
  /** By depth: the variables at that function's latest statement. */
  readonly #scopes: (() => [string, LuaValue][])[] = [];
  /** The number of commands read. */
  #commands = 0;
  /** Why the script will stop at its next line. */
  #reason: string | undefined = STEP;
  /** Since the last stop. */
  #statements = 0;
  /** Where the previous statement was. */
  #depth = 0;
  #site = 0;
  /** Replaces the hook while `eval` runs, and after `abort`. */
  #override: (() => void) | undefined;

  constructor(source: string, history: History, pause: Pause) {
    this.#listing = new Listing(source, this.#output);
    this.#history = history;
    this.#tape = new Tape(history.replies);
    this.#pause = pause;
  }

  /** The fields of the `redis` table that differ in the debugger. */
  readonly fields: Readonly<Record<string, LuaValue>> = {
    call: (...args) => {
      const reply = this.#call(args);
      if (isErrorReply(reply)) throw new LuaError(reply);
      return reply;
    },
    pcall: (...args) => this.#call(args),
    breakpoint: () => {
      this.#reason = 'redis.breakpoint() called';
      return true;
    },
    debug: (...args) => {
      this.#output.addValue(`<debug> line ${this.#listing.current}: `, showAll(args, ', ', showValue));
      return NONE;
    },
  };

  readonly beforeStatement = (line: number, depth: number, variables: () => [string, LuaValue][]): void => {
    if (this.#override !== undefined) {
      this.#override();
      return;
    }
    const site = positions[depth] as number;
    // A line is entered again only by a call or a jump back.
    const isSameLine = line === this.#listing.current && depth === this.#depth && site > this.#site;
    this.#listing.current = line;
    this.#depth = depth;
    this.#site = site;
    this.#scopes[depth] = variables;
    if (++this.#statements > STATEMENTS_MAX) this.#reason ??= 'timeout reached, infinite loop?';
    const reason = this.#listing.breakpoints.has(line) ? 'break point' : this.#reason;
    if (reason !== undefined && !isSameLine) this.#stop(line, reason);
  };

  /** Reports the script's end. Throws unless its writes are to stay. */
  end(result: ScriptResult): void {
    this.#pause({ lines: this.#output.take(), replies: new Uint8Array(), result });
  }

  #call(args: LuaValue[], isShown = this.#reason === STEP): LuaValue {
    this.#statements += CALL_STATEMENTS;
    if (isShown)
      this.#output.addValue(
        '<redis> ',
        showAll(args, ' ', (arg) => [toText(arg) ?? typeName(arg)]),
      );
    const calls = current.calls as Calls;
    // A run that will be committed must see the data as it is.
    const reply = this.#history.mode === 'sync' ? calls.call(args, false) : this.#tape.call(calls, args);
    if (isShown) this.#output.addValue('<reply> ', showReply(reply));
    return reply;
  }

  #stop(line: number, reason: string): void {
    this.#reason = undefined;
    this.#statements = 0;
    this.#output.reopen();
    this.#output.add(`* Stopped at ${line}, stop reason = ${reason}`);
    this.#listing.show(line);
    for (;;) {
      const lines = this.#output.take();
      const [word = '', ...args] =
        this.#history.commands[this.#commands++] ?? this.#pause({ lines, replies: this.#tape.takeAdded() });
      const name = Object.keys(HELP).find((full) => [full, full[0]].includes(word.toLowerCase()));
      if (name === 'step' || name === 'next') this.#reason = STEP;
      if (name === 'continue' || this.#reason === STEP) return;
      this.#execute(name, args);
    }
  }

  #execute(name: string | undefined, args: string[]): void {
    const output = this.#output;
    const listing = this.#listing;
    const [line, context = LIST_CONTEXT] = args.map((arg) => Number.parseInt(arg, 10) || 0);
    if (name === 'break') listing.setBreakpoints(args);
    else if (name === 'list') listing.show(line || listing.current, context);
    else if (name === 'whole') listing.show(1, Number.POSITIVE_INFINITY);
    else if (name === 'print') this.#print(args[0]);
    else if (name === 'eval') this.#evaluate(args.join(' '));
    else if (name === 'redis' && args.length !== 0) this.#call(args, true);
    else if (name === 'trace') trace(output, listing);
    else if (name === 'maxlen') output.setMaxLength(args[0]);
    else if (name === 'abort') this.#abort();
    else if (name === 'help') showHelp(output);
    else output.add('<error> Unknown Redis Lua debugger command or wrong number of arguments.');
  }

  #variablesAt(depth: number): Variables {
    return new Map(this.#scopes[depth]?.());
  }

  #print(name: string | undefined): void {
    const globals = new Map(['KEYS', 'ARGV'].map((global) => [global, state.globals.get(global)]));
    if (name === undefined) printAll(this.#output, this.#variablesAt(this.#depth));
    else print(this.#output, [...scriptDepths().map((depth) => this.#variablesAt(depth)), globals], name);
  }

  #evaluate(code: string): void {
    this.#override = statementLimit();
    evaluate(this.#output, this.#variablesAt(this.#depth), code, this.#override);
    this.#override = undefined;
  }

  /** Every further statement fails too, so `pcall` cannot keep the script going. */
  #abort(): void {
    this.#override = () => fail('script aborted for user request');
    this.#override();
  }
}

function showHelp(output: Output): void {
  for (const [name, [args, text]] of Object.entries(HELP))
    output.add(`[${name[0]}]${name.slice(1)} ${args}`.padEnd(24) + text);
  output.add('In the script, redis.debug(...) prints values here, and redis.breakpoint() stops at the next line.');
}
