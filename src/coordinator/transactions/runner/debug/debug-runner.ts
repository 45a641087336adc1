/** Runs a script under the debugger. Only script threads load this module. */
import { call, compile, type LuaResults, type LuaValue } from '../../../lua/index.js';
import { withoutShebang } from '../chunks.js';
import { createRealm } from '../realm.js';
import { libraryGlobals, SCRIPT_FIELDS } from '../redis-table.js';
import { runScript } from '../runner.js';
import { Debugger } from './debugger.js';
import { CHUNK_NAME } from './inspection.js';
import type { History, Pause } from './messages.js';

export function debugRunner(history: History, pause: Pause): typeof runScript {
  return (run, session, host, supervisor, checkAccess) => {
    const { source } = run.code;
    const debug = new Debugger(source, history, pause);
    const realm = createRealm(libraryGlobals({ ...SCRIPT_FIELDS, ...debug.fields }));
    // The runner calls this only if the source is valid.
    const main = (keys: LuaValue, args: LuaValue): LuaResults => {
      realm.globals.force('KEYS', keys);
      realm.globals.force('ARGV', args);
      return call(compile(withoutShebang(source), CHUNK_NAME, { debug: debug.beforeStatement }).load());
    };
    const result = runScript(run, session, host, supervisor, checkAccess, { realm, main });
    debug.end(result);
    return result;
  };
}
