/**
 * Turns the private members of the server's inner classes into plain ones, `#name` into `$name`. Lint checks their
 * use in the sources. V8 finds a private member through its class's scope and a keyed lookup, and checks a brand before
 * each call. Positions stay the same, so source maps remain valid.
 */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** No instance of their classes reaches a program that embeds the server. */
const FOLDERS = ['acceptor', 'base', 'consensus', 'rings', 'shards'];
/** These keep their private members: a program may get their instances, and none was measured to gain. */
const EXCEPTED = /^(acceptor.(clients|pubsub|stats)|base.logger|consensus.(paxos|leaderless.values)|rings.messages)\W/;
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
    for (const path of names.map((name) => join(folder, name)).filter((path) => !EXCEPTED.test(path)))
      writeFileSync(join(dist, path), withPlainNames(readFileSync(join(dist, path), 'utf8')));
  }
}
