/**
 * Tells from a script's source that it uses only its declared keys, as locks and rate limiters do. Such a script cannot
 * turn out to need splitting, so its client's later requests need not wait for it. Nor can it deadlock.
 * Any doubt counts against it.
 */
import { type Command, commandByName } from '../../../config/commands/table.js';
import { parse } from '../../lua/syntax/parser.js';
import { type Expression, isMultiple, type Statement, type Variable } from '../../lua/syntax/tree.js';
import { MAY_REACH } from '../../partition/routing/refusals.js';
import { withoutShebang } from './chunks.js';
import { coversDatabase } from './reach.js';
import type { Code } from './run.js';

/** The acceptor serves nobody while it parses. */
const SOURCE_MAX = 16 * 1024;
/** Other than in the forms that `#allows` knows, these could change KEYS or hide a call. */
const DOUBTFUL: readonly string[] = ['KEYS', 'redis', 'server', '_G', 'getfenv', 'setfenv', 'load', 'loadstring'];

/** The indexes in KEYS that a script uses as keys, or `any` if it computes some. Undefined if it may use other keys. */
type UsedKeys = readonly number[] | 'any' | undefined;

interface Verdict {
  readonly keys: UsedKeys;
  /** The commands that it may call. Undefined like `keys`. */
  readonly calls: readonly Command[] | undefined;
}

const IN_DOUBT: Verdict = { keys: undefined, calls: undefined };
const verdicts = new WeakMap<Code, Verdict>();

export const usedKeys = (code: Code): UsedKeys => verdicts.getOrInsertComputed(code, examine).keys;

export const callsOf = (code: Code): Verdict['calls'] => verdicts.getOrInsertComputed(code, examine).calls;

function examine({ source }: Code): Verdict {
  if (source.length > SOURCE_MAX) return IN_DOUBT;
  const examination = new Examination();
  try {
    if (!examination.allowsAll(parse(withoutShebang(source), '@user_script').main.block)) return IN_DOUBT;
  } catch {
    // The run reports the syntax error.
    return IN_DOUBT;
  }
  const used = [...examination.used];
  return { keys: used.every((index) => typeof index === 'number') ? used : 'any', calls: [...examination.calls] };
}

const isGlobal = (node: Expression, name: string): boolean => node.kind === 'global' && node.name === name;
const constantOf = (node: Expression | undefined): unknown => (node?.kind === 'constant' ? node.value : undefined);

/** The `name` of `redis.name`. */
function libraryField(node: Expression): unknown {
  const isField = node.kind === 'index' && (isGlobal(node.object, 'redis') || isGlobal(node.object, 'server'));
  return isField ? constantOf(node.key) : undefined;
}

const isCaller = (node: Expression): boolean => libraryField(node) === 'call' || libraryField(node) === 'pcall';

class Examination {
  /** The variables that hold an element of KEYS throughout, each with its index if that is a constant. */
  readonly #keys = new Map<Variable, unknown>();
  /** The same for the keys of the calls. */
  readonly used = new Set<unknown>();
  readonly calls = new Set<Command>();

  /** Checks the nodes in the fields or elements of `parent`. A variable refers back to its function, and is skipped. */
  allowsAll(parent: object): boolean {
    return Object.values(parent).every((child: unknown) => {
      if (typeof child !== 'object' || child === null || 'owner' in child) return true;
      return 'kind' in child ? this.#allows(child as Expression | Statement) : this.allowsAll(child);
    });
  }

  #allows(node: Expression | Statement): boolean {
    switch (node.kind) {
      case 'global':
        return !DOUBTFUL.includes(node.name);
      case 'index':
        if (libraryField(node) !== undefined) return !isCaller(node) && libraryField(node) !== 'acl_check_cmd';
        return this.allowsAll(this.#isKey(node) ? [node.key] : node);
      case 'unary':
        return isGlobal(node.operand, 'KEYS') || this.allowsAll(node);
      case 'call':
        if (!('callee' in node) || node.method !== undefined || !isCaller(node.callee)) break;
        return this.#allowsCommand(node.args) && this.allowsAll(node.args);
      case 'assign':
        return !node.targets.some((target) => this.#isKey(target)) && this.allowsAll(node);
      case 'local':
        this.#declare(node.variables, node.values);
    }
    return this.allowsAll(node);
  }

  #declare(variables: readonly Variable[], values: readonly Expression[]): void {
    for (const [i, variable] of variables.entries())
      if (!variable.isAssigned && this.#isKey(values[i])) this.#keys.set(variable, this.#indexOf(values[i]));
  }

  #isKey(node: Expression | undefined): boolean {
    if (node?.kind === 'variable') return this.#keys.has(node.variable);
    return node?.kind === 'index' && isGlobal(node.object, 'KEYS');
  }

  #indexOf(key: Expression | undefined): unknown {
    return key?.kind === 'variable' ? this.#keys.get(key.variable) : key?.kind === 'index' && constantOf(key.key);
  }

  #allowsCommand(words: readonly Expression[]): boolean {
    const command = commandByName(String(constantOf(words[0])));
    if (command === undefined || command.subcommands.size !== 0 || coversDatabase(command)) return false;
    if (command.name === 'select' || MAY_REACH.includes(command.name)) return false;
    this.calls.add(command);
    return command.keys.every(({ first, last, step, counted, keyword }) => {
      if (counted !== undefined || keyword !== undefined || (last < 0 && isMultiple(words.at(-1)))) return false;
      const end = last < 0 ? words.length + last : first + last;
      for (let at = first; at <= end; at += step) {
        if (!this.#isKey(words[at])) return false;
        this.used.add(this.#indexOf(words[at]));
      }
      return true;
    });
  }
}
