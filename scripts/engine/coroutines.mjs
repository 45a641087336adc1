/**
 * A transform for the AssemblyScript compiler, which lets the stepped copy of the JSON sources pause. It provides the
 * functions that src/engine/type/json/steps/stack.ts declares, and leaves all other code as it is.
 */
import binaryen from 'assemblyscript/binaryen';
import { speedUpFreshCalls } from './fresh-calls.mjs';
import { STEPPED_COPY } from './stepped-copy.mjs';

/** GLOBALS_BYTES in stack.ts. */
const GLOBALS_BYTES = 768;
const SLOT = 8;
/** What runs once for each value that a command parses, visits or renders. */
const HOT =
  /\/(path\/(select|compare)|document\/(members|render))\/|\/(regex\/run|skipValue|append|appendByte|parse\/parse\w+)$/;

const isStepped = (name) => name.startsWith(STEPPED_COPY);
const list = (length, at) => Array.from({ length }, (_, i) => at(i));
const functionsOf = (module) =>
  list(module.getNumFunctions(), (i) => binaryen.getFunctionInfo(module.getFunctionByIndex(i)));

function defineGlobalsAccess(module) {
  const globals = list(module.getNumGlobals(), (i) => binaryen.getGlobalInfo(module.getGlobalByIndex(i))).filter(
    ({ name, mutable }) => mutable && isStepped(name),
  );
  if (globals.length * SLOT > GLOBALS_BYTES) throw new Error(`${globals.length} globals exceed GLOBALS_BYTES`);
  const opsOf = (type) => module[['i32', 'i64', 'f32', 'f64'].find((name) => binaryen[name] === type)];
  const address = () => module.local.get(0, binaryen.i32);
  const define = (name, statementFor) => {
    const declared = `${STEPPED_COPY}steps/stack/${name}`;
    module.removeFunction(declared);
    module.addFunction(declared, binaryen.i32, binaryen.none, [], module.block(null, globals.map(statementFor)));
  };
  define('saveGlobals', ({ name, type }, i) =>
    opsOf(type).store(i * SLOT, 0, address(), module.global.get(name, type)),
  );
  define('loadGlobals', ({ name, type }, i) => module.global.set(name, opsOf(type).load(i * SLOT, 0, address())));
}

/** Binaryen's Asyncify pass takes any indirect call for one that may pause, so all other folders are excluded. */
function asyncify(module) {
  const others = functionsOf(module)
    .filter(({ name, body }) => body !== 0 && !isStepped(name))
    .map(({ name }) => `${/^(src\/engine\/)?[\w~-]+/.exec(name)[0]}*`);
  binaryen.setPassArgument('asyncify-ignore-imports', '1');
  binaryen.setPassArgument('asyncify-removelist', [...new Set(others)].join());
  module.runPasses(['asyncify']);
  for (const name of ['start_unwind', 'stop_unwind', 'start_rewind', 'stop_rewind', 'get_state'])
    module.removeExport(`asyncify_${name}`);
}

export default class Coroutines {
  afterCompile(module) {
    defineGlobalsAccess(module);
    // Asyncify tells by their calls which functions switch stacks, and leaves those alone.
    binaryen.setPassArgument('no-inline', `${STEPPED_COPY}steps/stack/*`);
    module.runPasses(['no-inline']);
    // The compiler has no hook after its optimizer. Running before it makes the build much longer.
    const compiled = this.program.module;
    const optimize = compiled.optimize.bind(compiled);
    compiled.optimize = (...options) => {
      optimize(...options);
      asyncify(module);
      speedUpFreshCalls(
        module,
        functionsOf(module)
          .map(({ name }) => name)
          .filter((name) => isStepped(name) && HOT.test(name)),
      );
    };
  }
}
