/** The cjson library and the functions that change its settings. */
import { argumentError, checkInt, checkString } from '../../runtime/arguments.js';
import { allocate, step } from '../../runtime/meter.js';
import { state } from '../../runtime/state.js';
import type { LuaFunction, LuaTable, LuaValue } from '../../runtime/table.js';
import { tableOf } from '../../runtime/values.js';
import { watch } from '../../runtime/watch.js';
import { untilZero } from '../text.js';
import { decodeJson } from './decode.js';
import { encodeJson } from './encode.js';
import { DEFAULT_SETTINGS, JSON_NULL, type Limits, type Settings, type Switches } from './settings.js';

const MAX_INT = 0x7fff_ffff;
const INSTANCE_BYTES = 2048;

/** The settings of one cjson table. A change lasts for its run, unless the host keeps that run's values. */
class Configuration {
  #initial = DEFAULT_SETTINGS;
  #changed = DEFAULT_SETTINGS;
  #changedIn = -1;
  readonly #keptRun: number;

  constructor(isKept: boolean) {
    this.#keptRun = isKept ? state.run : -1;
  }

  get settings(): Settings {
    return this.#changedIn === state.run ? this.#changed : this.#initial;
  }

  /** Sets a switch from the first argument, unless that is nil, and returns it. */
  switch(name: keyof Switches, args: LuaValue[]): LuaValue {
    if (typeof args[0] === 'boolean') this.#set(name, args[0]);
    else if (args[0] !== undefined) {
      const word = untilZero(checkString(args, 1));
      if (word === 'on' || word === 'off') this.#set(name, word === 'on');
      else if (word === 'null' && name === 'encodeInvalidNumbers') this.#set(name, word);
      else argumentError(1, `invalid option '${word}'`);
    }
    return this.settings[name];
  }

  /** Sets a limit from an argument, unless that is nil, and returns it. */
  limit(name: keyof Limits, args: LuaValue[], position: number, least: number, most = MAX_INT): number {
    if (args[position - 1] !== undefined) {
      const value = checkInt(args, position);
      // Redis names the first argument, whichever is wrong.
      if (value < least || value > most) argumentError(1, `expected integer between ${least} and ${most}`);
      this.#set(name, value);
    }
    return this.settings[name];
  }

  #set<Name extends keyof Settings>(name: Name, value: Settings[Name]): void {
    step(20);
    this.#changed = { ...this.settings, [name]: value };
    this.#changedIn = state.run;
    if (state.run === this.#keptRun) this.#initial = this.#changed;
  }
}

export function openJson(): LuaTable {
  return instanceWith(new Configuration(false));
}

function newInstance(): LuaTable {
  step(100);
  allocate(INSTANCE_BYTES);
  return instanceWith(new Configuration(watch.loading));
}

function instanceWith(config: Configuration): LuaTable {
  return tableOf({
    encode: (...args) => encodeJson(exactlyOne(args)[0], config.settings),
    decode: (...args) => decodeJson(checkString(exactlyOne(args), 1), config.settings),
    encode_sparse_array: atMost(3, (...args) => [
      config.switch('sparseAsObject', args),
      config.limit('sparseRatio', args, 2, 0),
      config.limit('sparseSafe', args, 3, 0),
    ]),
    encode_max_depth: atMost(1, (...args) => config.limit('encodeDepth', args, 1, 1)),
    decode_max_depth: atMost(1, (...args) => config.limit('decodeDepth', args, 1, 1)),
    encode_number_precision: atMost(1, (...args) => config.limit('precision', args, 1, 1, 14)),
    encode_keep_buffer: atMost(1, (...args) => config.switch('keepBuffer', args)),
    encode_invalid_numbers: atMost(1, (...args) => config.switch('encodeInvalidNumbers', args)),
    decode_invalid_numbers: atMost(1, (...args) => config.switch('decodeInvalidNumbers', args)),
    decode_array_with_array_mt: atMost(1, (...args) => config.switch('markArrays', args)),
    new: newInstance,
    null: JSON_NULL,
    _NAME: 'cjson',
    _VERSION: '2.1.0',
  });
}

function exactlyOne(args: LuaValue[]): LuaValue[] {
  return args.length === 1 ? args : argumentError(1, 'expected 1 argument');
}

function atMost(count: number, run: LuaFunction): LuaFunction {
  return (...args) => (args.length > count ? argumentError(count + 1, 'found too many arguments') : run(...args));
}
