/**
 * Random programs that return a trace of their values, metamethod calls and errors. They avoid what Lua leaves open:
 * addresses, the order of a hash part, the sign of NaN, and the constant -0, which Lua 5.1 confuses with 0.
 */
import type { Random } from '../../support/random.js';

const PRELUDE = `local trace = {}
local function show(v) local t = type(v) return (t == 'table' or t == 'function') and t or tostring(v) end
local function log(...)
  for i = 1, select('#', ...) do trace[#trace + 1] = show((select(i, ...))) end
  trace[#trace + 1] = '\\n' return ...
end
local meta = {}
for i, e in ipairs{'add', 'sub', 'mul', 'div', 'mod', 'unm', 'concat', 'eq', 'lt', 'index', 'newindex', 'call'} do
  meta['__' .. e] = function(...) log(e, ...) return i, e end
end
local o, p = setmetatable({}, meta), setmetatable({x = 1}, meta)
local n1, n2, s1, s2, t1, t2, f1, f2 = 1, 2.5, 'a', '10', {1, 2, 3, x = 4}, {x = 1, y = 2}, log, o
n3, s3, t3, f3 = 7, 'global', {5, 6}, log
`;

/** A variable's first letter says what it usually holds: number, string, table or function. */
const KINDS = ['n', 'n', 's', 't', 'f'] as const;
type Kind = (typeof KINDS)[number];

export class ProgramWriter {
  readonly #random: Random;
  readonly #hasCoroutines: boolean;
  #depth = 0;
  #hasVarargs = true;
  #isInLoop = false;

  constructor(random: Random) {
    this.#random = random;
    this.#hasCoroutines = random.chance(0.3);
  }

  program(): string {
    const parts = Array.from({ length: 6 }, () => this.#protected()).join('\n');
    const text = parts.replace(/ /g, () => (this.#random.chance(0.15) ? '\n' : ' '));
    return `${PRELUDE}${text}\nlog(n1, n2, n3, s1, s2, s3) return table.concat(trace, ' ')`;
  }

  /** Statements whose tokens are mostly separated by spaces. */
  block(): string {
    const statements = this.#some(1, 4, () => this.#statement());
    if (this.#random.chance(0.2)) {
      statements.push(this.#isInLoop && this.#random.chance(0.7) ? 'break' : `return ${this.#list()}`);
    }
    return statements.join(' ; ');
  }

  #some<T>(least: number, most: number, make: () => T): T[] {
    return Array.from({ length: this.#random.between(least, most) }, make);
  }

  /** The deeper the nesting, the likelier one of the first `simple` choices. */
  #choose(simple: number, ...choices: (() => string)[]): string {
    const text = this.#random.pick(this.#random.below(6) < this.#depth++ ? choices.slice(0, simple) : choices)();
    this.#depth--;
    return text;
  }

  #word(words: string): string {
    return this.#random.pick(words.split(' '));
  }

  #name(kind: Kind = this.#random.pick(KINDS)): string {
    return kind + this.#random.between(1, 3);
  }

  #list(): string {
    return this.#some(0, 3, () => this.#value()).join(' , ');
  }

  #protected(): string {
    const body = `function${this.#function()}`;
    if (!this.#hasCoroutines || this.#random.chance(0.3)) return `log( pcall( ${body} , 3 , 'b' , 4 , nil ) )`;
    return `do local co = coroutine.create( ${body} ) for i = 1 , 4 do log( coroutine.resume( co , i , 'r' ) ) end end`;
  }

  #function(): string {
    const outer = [this.#hasVarargs, this.#isInLoop] as const;
    this.#hasVarargs = this.#random.chance(0.5);
    this.#isInLoop = false;
    const parameters = [this.#name('n'), this.#name('s')].slice(0, this.#random.below(3));
    const text = `( ${[...parameters, ...(this.#hasVarargs ? ['...'] : [])].join(' , ')} ) ${this.block()} end`;
    [this.#hasVarargs, this.#isInLoop] = outer;
    return text;
  }

  #loop(): string {
    const outer = this.#isInLoop;
    this.#isInLoop = true;
    const text = this.block();
    this.#isInLoop = outer;
    return text;
  }

  #assignment(target: (kind: Kind) => string): string {
    const kinds = this.#some(1, this.#random.pick([1, 3]), () => this.#random.pick(KINDS));
    const values = kinds.map((kind) => this.#value(kind));
    if (this.#random.chance(0.15)) values.splice(this.#random.below(4), 3, this.#call());
    return `${kinds.map(target).join(' , ')} = ${values.join(' , ')}`;
  }

  #statement(): string {
    const branch = (): string => `${this.#condition()} then ${this.block()}`;
    return this.#choose(
      5,
      () => `log( ${this.#list()} )`,
      () => `local ${this.#assignment((kind) => this.#name(kind))}`,
      () => this.#assignment((kind) => (this.#random.chance(0.3) ? this.#entry() : this.#name(kind))),
      () => `s1 = s1 .. ${this.#value('s')}`,
      () => this.#call(),
      () => this.#protected(),
      () => `do ${this.block()} end`,
      () => `if ${branch()} end`,
      () => `if ${this.#some(1, 3, branch).join(' elseif ')} else ${this.block()} end`,
      () => `for ${this.#name('n')} = ${this.#value('n')} , ${this.#word('3 n2 1,-2 2,0.7')} do ${this.#loop()} end`,
      () => `for n1 , n2 in ipairs( ${this.#value('t')} ) do ${this.#loop()} end`,
      () => `for n2 , s2 in ${this.#word('pairs next,')} { ${this.#list()} } do ${this.#loop()} end`,
      () => `for s2 in string.gmatch( 'ab' , '.' ) do ${this.#loop()} end`,
      () => `local i = 1 while i < 4 and ( ${this.#condition()} ) do i = i + 1 ; ${this.#loop()} end`,
      () => `local j = 1 repeat j = j + 1 local k = j ; ${this.#loop()} until k > 3 or ${this.#condition()}`,
      () => `local function ${this.#name('f')}${this.#function()}`,
      () => `function ${this.#word('f1 f2 f3 t1.m t2:m')}${this.#function()}`,
      () => `if ${this.#condition()} then error( ${this.#value()} , ${this.#random.below(4)} ) end`,
    );
  }

  #entry(): string {
    const table = this.#random.chance(0.8) ? this.#name('t') : `( ${this.#value('t')} )`;
    return this.#choose(
      1,
      () => `${table} ${this.#word('.x .x .y [1] [2] [n1]')}`,
      () => `${table} [ ${this.#value()} ]`,
    );
  }

  #call(): string {
    return this.#choose(
      2,
      () => `${this.#name('f')}( n1 , s2 )`,
      () => `${this.#hasCoroutines ? 'coroutine.yield' : 'log'}( n2 )`,
      () => `( ${this.#value('f')} )( ${this.#list()} )`,
      () => `${this.#word('log log o f1 t1.m t2:m s1:byte type assert')}( ${this.#list()} )`,
      () => `select( ${this.#word("'#' 1 2 -1")} , 5 , ${this.#value()} )`,
      () => `unpack( ${this.#value('t')} , 1 , 3 )`,
    );
  }

  #condition(): string {
    const kind = this.#random.pick(['n', 'n', 's'] as const);
    return this.#choose(
      2,
      () => `${this.#value(kind)} ${this.#word('< <= > >=')} ${this.#value(kind)}`,
      () => `${this.#value()} ${this.#word('== ~=')} ${this.#value()}`,
      () => `not ( ${this.#condition()} )`,
      () => `${this.#condition()} ${this.#word('and or')} ${this.#condition()}`,
      () => this.#entry(),
    );
  }

  #value(kind: Kind = this.#random.pick(KINDS)): string {
    if (this.#random.chance(0.02)) return this.#word(`nil true false missing ${this.#name()}`);
    if (this.#random.chance(0.08)) return this.#word(this.#hasVarargs ? 'o p ... (...)' : 'o p');
    const typed = (): string => this.#typed(kind);
    return this.#choose(
      1,
      () => this.#name(kind),
      typed,
      typed,
      typed,
      typed,
      () => `log( ${this.#value(kind)} )`,
      () => `( ${this.#word('n1<n2 t1.y s1==s2')} and ${this.#value(kind)} or ${this.#value(kind)} )`,
      () => `( function() ${this.#name(kind)} = ${this.#name(kind)} return ${this.#name(kind)} end )( )`,
    );
  }

  #typed(kind: Kind): string {
    if (kind === 'f') return `function${this.#function()}`;
    if (kind === 't') {
      const item = (): string => this.#random.pick(['', '', 'x = ', 'y = ', '[2] = ', '[n1] = ']) + this.#value('n');
      return `{ ${this.#some(0, 5, item).join(' , ')} }`;
    }
    if (kind === 's') {
      return this.#choose(
        1,
        () => this.#word(`'' "b" '12' [[x"]] '\\200\\n'`),
        () => `${this.#value('s')} .. ${this.#value('n')}`,
      );
    }
    return this.#choose(
      2,
      () => this.#word('1 2 3 0.5 0x10 1e2'),
      () => `${this.#name('n')} ${this.#word('+ -')} ${this.#value('n')}`,
      () => `( ${this.#value('n')} - ${this.#name('n')} ) ${this.#word('* / %')} ${this.#word('2 3 -4 0.5')}`,
      () => `- ${this.#name('n')}`,
      () => `# ${this.#name('s')}`,
      () => `# { ${this.#list()} }`,
      () => this.#entry(),
      () => this.#call(),
    );
  }
}
