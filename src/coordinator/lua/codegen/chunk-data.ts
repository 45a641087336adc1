/**
 * What the functions of a chunk share: constants and sites. This is the only place where text from the source gets into
 * generated code, and only as a quoted string of the characters in SAFE_TEXT. All other strings are passed as data.
 */
import type { Site } from '../runtime/frames.js';

const SAFE_TEXT = /^[\w :.,%+-]{0,64}$/;

export interface Mode {
  /** Functions have environments and can be suspended. */
  readonly isDynamic: boolean;
  readonly isWatched: boolean;
  readonly isDebugged: boolean;
  /** The functions and captured variables of the outermost block are declared once, outside the main function. */
  readonly isHoisted: boolean;
}

export class ChunkData {
  readonly mode: Mode;
  readonly sites: Site[] = [];
  /** `K` in the generated code. */
  readonly constants: unknown[] = [];
  /** Declarations that run once, when the chunk is compiled. */
  prologue = '';
  readonly #fields = new Map<string, string>();
  readonly #keyLists = new Map<string, string>();
  #functions = 0;
  readonly #variables: string[] = [];

  constructor(mode: Mode) {
    this.mode = mode;
  }

  constant(value: unknown): string {
    return `K[${this.constants.push(value) - 1}]`;
  }

  string(text: string): string {
    return SAFE_TEXT.test(text) ? `"${text}"` : this.constant(text);
  }

  /** The name of the Field for a key, if the key can have one. */
  field(key: string | undefined): string | undefined {
    if (key === undefined || !SAFE_TEXT.test(key)) return undefined;
    return this.#fields.get(key) ?? this.#define(this.#fields, key, 'f', `field("${key}")`);
  }

  /** The name of an array of keys, for the tables of a constructor to share. */
  keyList(keys: readonly string[]): string {
    const code = `[${keys.map((key) => this.string(key))}]`;
    return this.#keyLists.get(code) ?? this.#define(this.#keyLists, code, 'k', code);
  }

  /** Returns the name of a function that is created once. */
  hoistFunction(code: string): string {
    const name = `h${this.#functions++}`;
    this.prologue += `const ${name}=${code};`;
    return name;
  }

  hoistVariable(name: string): void {
    this.prologue += `var ${name};`;
    this.#variables.push(name);
  }

  /** The statements that return `Chunk.load`, given the constant `main`. */
  get loader(): string {
    if (this.#variables.length === 0) return 'return()=>main';
    return `const clear=()=>{${this.#variables.join('=')}=void 0};return()=>(state.clearVariables=clear,main)`;
  }

  #define(names: Map<string, string>, key: string, prefix: string, code: string): string {
    const name = prefix + names.size;
    names.set(key, name);
    this.prologue += `const ${name}=${code};`;
    return name;
  }
}
