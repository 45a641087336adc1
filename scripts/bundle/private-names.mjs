/**
 * Turns the private members of the server's inner classes into plain ones, `#name` into `$name`, once the compiler has
 * checked their use. V8 finds a private member through its class's scope and a keyed lookup, checks a brand before each
 * call, and in Node.js 20 calls its runtime for each accessor. Positions stay the same, so source maps remain valid.
 */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** No instance of their classes reaches a program that embeds the server. */
const FOLDERS = ['acceptor', 'base', 'consensus', 'files', 'raft', 'replication', 'ring', 'shard', 'socket', 'wasm'];
/** A use or a declaration. The bundler refuses a use that this has missed. */
const PRIVATE = /(?<=[\w)\]?]\.|^ +(?:\.|(?:(?:static|async|get|set) )*\*?))#(?=[a-zA-Z_])/gm;
/** Its names could collide with those of its base class. */
const SUBCLASS = /\bclass (?:\w+ )?extends (?!Error\b)/;

export function withPlainNames(source) {
  return SUBCLASS.test(source) ? source : source.replace(PRIVATE, '$$');
}

export function usePlainNames(dist) {
  for (const folder of FOLDERS) {
    const names = readdirSync(join(dist, folder), { recursive: true }).filter((name) => name.endsWith('.js'));
    for (const path of names.map((name) => join(dist, folder, name)))
      writeFileSync(path, withPlainNames(readFileSync(path, 'utf8')));
  }
}
