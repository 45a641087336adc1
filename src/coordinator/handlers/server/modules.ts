/** The modules of Redis whose commands are built in. Clients look for them, and compare their versions. */
import type { Value } from '../../../rings/messages/value.js';

const VERSION = 80000;

export const BUILT_IN_MODULES: readonly { readonly name: string; readonly ver: number }[] = [
  'search',
  'ReJSON',
  'bf',
].map((name) => ({ name, ver: VERSION }));

/** For MODULE LIST and HELLO. */
export const MODULE_LIST: readonly Value[] = BUILT_IN_MODULES.map(
  ({ name, ver }) => new Map<Value, Value>(Object.entries({ name, ver, path: '', args: [] })),
);
