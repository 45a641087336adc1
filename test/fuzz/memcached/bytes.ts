/** Input for the memcached framers: random bytes and almost valid requests. */
import { CONVERSATIONS } from '../../support/memcached-cases.js';
import type { Random } from '../../support/random.js';

const SAMPLES = Object.values(CONVERSATIONS).filter((sample) => sample.length < 5000);

/** Valid conversations with some bytes changed, dropped or duplicated. */
function mutated(random: Random): Buffer {
  let bytes = Buffer.from(`${random.pick(SAMPLES)}${random.pick(SAMPLES)}`, 'latin1');
  for (let i = random.below(6); i > 0; i--) {
    const at = random.below(bytes.length);
    const to = Math.min(bytes.length, at + random.below(20));
    if (random.chance(0.4)) bytes[at] = random.below(256);
    else if (random.chance(0.5)) bytes = Buffer.concat([bytes.subarray(0, at), bytes.subarray(to)]);
    else bytes = Buffer.concat([bytes.subarray(0, to), bytes.subarray(at)]);
    if (bytes.length === 0) bytes = Buffer.from('\r\n');
  }
  return bytes;
}

/** A binary request whose header is usually consistent. */
function binaryRequest(random: Random): Buffer {
  const extras = random.pick([0, 0, 4, 8, 20]);
  const key = random.bytes(random.chance(0.05) ? 300 : random.below(12));
  const value = random.bytes(random.chance(0.05) ? 30_000 : random.below(30));
  const head = Buffer.alloc(24);
  head[0] = random.chance(0.98) ? 0x80 : random.below(256);
  head[1] = random.below(0x28);
  head.writeUInt16BE(key.length, 2);
  head[4] = extras;
  const body = extras + key.length + value.length;
  head.writeUInt32BE(random.chance(0.97) ? body : random.below(2 * body + 1), 8);
  random.bytes(4).copy(head, 12);
  if (random.chance(0.2)) head[23] = random.below(256);
  return Buffer.concat([head, random.bytes(extras), key, value]);
}

/** Very long lines between normal requests. */
function manyKeys(random: Random): Buffer {
  const keys = Array.from({ length: random.below(random.pick([10, 1000, 20_000])) }, () =>
    'k'.repeat(1 + random.below(random.chance(0.02) ? 260 : 12)),
  );
  const word = random.pick(['get', 'get', ' get', 'bget', 'mg']);
  const line = `${word} ${keys.join(random.pick([' ', ' ', '  ']))}${random.pick(['\r\n', '\n', ' \r\n', ''])}`;
  return Buffer.from(`set k 0 0 1\r\nx\r\n${line}set kk 0 0 1\r\ny\r\n${line}mn\r\n`);
}

/** Generators by name. */
export const KINDS: Readonly<Record<string, (random: Random) => Buffer>> = {
  'random bytes': (random) => random.bytes(random.below(400)),
  'almost valid text requests': mutated,
  'a get of many keys': manyKeys,
  'almost valid binary requests': (random) =>
    Buffer.concat(Array.from({ length: 1 + random.below(6) }, () => binaryRequest(random))),
};
