/** The arguments of `redis.register_function`: a name and a callback, or a table of named ones. */

import { type LuaFunction, LuaTable, type LuaValue, step, toText } from '../../../lua/index.js';
import { fail } from '../convert/errors.js';
import { FLAGS_BY_NAME } from '../flags.js';
import { BAD_NAME, type FunctionInfo, isValidName } from './library.js';

export interface Registration extends FunctionInfo {
  readonly callback: LuaFunction;
}

const REGISTER = 'redis.register_function';

export function readRegistration(args: readonly LuaValue[]): Registration {
  if (args.length !== 1 && args.length !== 2) fail(`wrong number of arguments to ${REGISTER}`);
  const registration = args.length === 1 ? readNamed(args[0]) : readPositional(args[0], args[1]);
  // The name and the description are copied to the main thread.
  step(registration.name.length + (registration.description?.length ?? 0));
  return isValidName(registration.name) ? registration : fail(BAD_NAME);
}

function readPositional(first: LuaValue, callback: LuaValue): Registration {
  const name = toText(first) ?? fail(`first argument to ${REGISTER} must be a string`);
  if (typeof callback !== 'function') fail(`second argument to ${REGISTER} must be a function`);
  return { name, callback, description: undefined, flags: 0 };
}

function readNamed(table: LuaValue): Registration {
  if (!(table instanceof LuaTable))
    fail(`calling ${REGISTER} with a single argument is only applicable to Lua table (representing named arguments).`);
  const found: Partial<Registration> = {};
  for (let at = table.advance(0); at !== 0; at = table.advance(at)) {
    const key = toText(table.keyAt(at)) ?? fail(`named argument key given to ${REGISTER} is not a string`);
    step(key.length);
    Object.assign(found, readField(key.toLowerCase(), table.valueAt(at)));
  }
  const { name, callback, description, flags = 0 } = found;
  if (name === undefined) fail(`${REGISTER} must get a function name argument`);
  if (callback === undefined) fail(`${REGISTER} must get a callback argument`);
  return { name, callback, description, flags };
}

function readField(key: string, value: LuaValue): Partial<Registration> {
  const wrongType = (type: string): never => fail(`${key} argument given to ${REGISTER} must be a ${type}`);
  switch (key) {
    case 'function_name':
      return { name: toText(value) ?? wrongType('string') };
    case 'description':
      return { description: toText(value) ?? wrongType('string') };
    case 'callback':
      return { callback: typeof value === 'function' ? value : wrongType('function') };
    case 'flags':
      return { flags: readFlags(value) };
    default:
      return fail(`unknown argument given to ${REGISTER}`);
  }
}

function readFlags(names: LuaValue): number {
  if (!(names instanceof LuaTable)) fail(`flags argument to ${REGISTER} must be a table representing function flags`);
  let flags = 0;
  for (let i = 1; names.get(i) !== undefined; i++) {
    const name = toText(names.get(i)) ?? '';
    step(5 + name.length);
    flags |= FLAGS_BY_NAME.get(name.toLowerCase()) ?? fail('unknown flag given');
  }
  return flags;
}
