/** Set commands. The generator sends only valid syntax. */
import { editing, inAnyOrder, reading, remove, rowsOf, sample, stringsIn, textsOf, wholeScan } from './elements.js';
import { array, type Expected, integer } from './reply.js';
import { key, type Rules } from './rule.js';
import type { Element, Elements, Model } from './state.js';

const MEMBER: Element = { value: '', expiry: Infinity };

function kindOfSet({ protocol }: Model): string {
  return protocol === 3 ? '~' : '*';
}

function listed(model: Model, members: Elements): Expected {
  return inAnyOrder(`${kindOfSet(model)}${members.size}`, rowsOf(members));
}

const srem = editing('set', remove);
const sadd = editing('set', (members, names) => {
  const before = members.size;
  for (const name of names) members.set(name, MEMBER);
  return integer(members.size - before);
});

function smove(model: Model, args: readonly Buffer[]): Expected {
  const [from, to, member] = args as [Buffer, Buffer, Buffer];
  const source = model.elementsOf(key(args), 'set');
  if (source.size === 0) return integer(0);
  // Checks the destination's type.
  model.elementsOf(key(args, 1), 'set');
  if (!source.has(key(args, 2))) return integer(0);
  sadd(model, [to, member]);
  return from.equals(to) ? integer(1) : srem(model, [from, member]);
}

/** If the server has a choice, the model learns it from the reply. Such a request must be the last of its round. */
function spop(model: Model, args: readonly Buffer[]): Expected {
  const members = model.elementsOf(key(args), 'set');
  const expected = sample(members, textsOf(args.slice(1)), model, kindOfSet(model));
  if (Buffer.isBuffer(expected) || Number(args[1] ?? 1) >= members.size) {
    model.database.delete(key(args));
    return expected;
  }
  return {
    text: expected.text,
    accepts: (reply) => {
      srem(model, [args[0] as Buffer, ...stringsIn(reply).map((name) => Buffer.from(name, 'latin1'))]);
      return expected.accepts(reply);
    },
  };
}

/** A command with its STORE and CARD forms. */
function algebra(name: string, operation: (a: Elements, b: Elements) => Elements): Rules {
  const combine = (model: Model, keys: readonly Buffer[]) =>
    textsOf(keys)
      .map((source) => model.elementsOf(source, 'set'))
      .reduce(operation);
  return {
    [name]: (model, args) => listed(model, combine(model, args)),
    [`${name}store`]: (model, args) => {
      const result = combine(model, args.slice(1));
      model.putElements(key(args), 'set', result, undefined);
      return integer(result.size);
    },
    [`${name}card`]: (model, [count, ...rest]) => {
      const limit = Number(rest[Number(count) + 1] ?? 0) || Infinity;
      return integer(Math.min(limit, combine(model, rest.slice(0, Number(count))).size));
    },
  };
}

export const SETS: Rules = {
  sadd,
  srem,
  smove,
  spop,
  scard: reading('set', ({ size }) => integer(size)),
  sismember: reading('set', (members, [name = '']) => integer(Number(members.has(name)))),
  smismember: reading('set', (members, names) => array(names.map((name) => integer(Number(members.has(name)))))),
  smembers: reading('set', (members, _, model) => listed(model, members)),
  srandmember: reading('set', sample),
  sscan: reading('set', (members) => wholeScan(members, false)),
  ...algebra('sinter', (a, b) => new Map([...a].filter(([name]) => b.has(name)))),
  ...algebra('sdiff', (a, b) => new Map([...a].filter(([name]) => !b.has(name)))),
  ...algebra('sunion', (a, b) => new Map([...a, ...b])),
};
