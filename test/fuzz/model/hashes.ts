/** Hash commands. The generator sends only valid syntax, with options in upper case and before FIELDS. */
import { editing, inAnyOrder, reading, remove, rowsOf, sample, wholeScan } from './elements.js';
import { fitsI64, parseInteger } from './parse.js';
import { array, bulk, type Expected, error, integer, OK } from './reply.js';
import type { Rule, Rules } from './rule.js';
import type { Element, Elements, Model } from './state.js';

type Fields = Map<string, Element>;

const TIME_OPTIONS = ['EX', 'PX', 'EXAT', 'PXAT'];

/** The words before and after `FIELDS n`. */
function split(words: readonly string[]): [options: string[], rest: string[]] {
  const at = words.indexOf('FIELDS');
  return [words.slice(0, at), words.slice(at + 2)];
}

/** The expiry that the options set, if any. */
function expiryIn(options: readonly string[], { now }: Model): number | undefined {
  const word = options.find((option) => TIME_OPTIONS.includes(option));
  if (word === undefined) return options.includes('PERSIST') ? Infinity : undefined;
  const ms = Number(options[options.indexOf(word) + 1]) * (word.startsWith('E') ? 1000 : 1);
  return word.endsWith('AT') ? ms : Number(now) + ms;
}

/** Without `expiry`, fields keep theirs. Returns the number of new fields. */
function put(fields: Fields, pairs: readonly string[], expiry?: number): number {
  const before = fields.size;
  for (let i = 0; i < pairs.length; i += 2) {
    const name = pairs[i] as string;
    fields.set(name, { value: pairs[i + 1] as string, expiry: expiry ?? fields.get(name)?.expiry ?? Infinity });
  }
  return fields.size - before;
}

function shown(fields: Elements, name: string, model: Model): Buffer {
  const field = fields.get(name);
  return field === undefined ? model.nil : bulk(field.value);
}

/** A command with a reply for each of its FIELDS. `visit` returns that reply and the field's new expiry. */
function eachField(
  missing: 'nil' | -2,
  visit: (field: Element, options: string[], model: Model) => [reply: Buffer, expiry: number],
): Rule {
  return editing('hash', (fields, words, model) => {
    const [options, names] = split(words);
    const replies = names.map((name) => {
      const field = fields.get(name);
      if (field === undefined || field.expiry <= model.now) return missing === 'nil' ? model.nil : integer(missing);
      const [reply, expiry] = visit(field, options, model);
      fields.set(name, { ...field, expiry });
      return reply;
    });
    return array(replies);
  });
}

function expire(option: string): Rule {
  return eachField(-2, ({ expiry: old }, [time = '', condition = ''], model) => {
    const expiry = expiryIn([option, time], model) as number;
    const isMet = { NX: old === Infinity, XX: old !== Infinity, GT: expiry > old, LT: expiry < old }[condition];
    return isMet === false ? [integer(0), old] : [integer(expiry <= model.now ? 2 : 1), expiry];
  });
}

function remaining(read: (expiry: number, now: number) => number): Rule {
  return eachField(-2, ({ expiry }, _, { now }) => [
    integer(expiry === Infinity ? -1 : Math.ceil(read(expiry, Number(now)))),
    expiry,
  ]);
}

function hsetex(fields: Fields, words: readonly string[], model: Model): Expected {
  const [options, pairs] = split(words);
  const isRefused = (name: string) => options.includes(fields.has(name) ? 'FNX' : 'FXX');
  if (pairs.some((name, i) => i % 2 === 0 && isRefused(name))) return integer(0);
  put(fields, pairs, options.includes('KEEPTTL') ? undefined : (expiryIn(options, model) ?? Infinity));
  return integer(1);
}

function hincrby(fields: Fields, [name = '', by = '']: readonly string[]): Expected {
  const before = parseInteger(Buffer.from(fields.get(name)?.value ?? '0', 'latin1'));
  if (before === undefined) return error('ERR hash value is not an integer');
  const sum = before + BigInt(by);
  if (!fitsI64(sum)) return error('ERR increment or decrement would overflow');
  put(fields, [name, String(sum)]);
  return integer(sum);
}

export const HASHES: Rules = {
  hset: editing('hash', (fields, pairs) => integer(put(fields, pairs, Infinity))),
  hmset: editing('hash', (fields, pairs) => {
    put(fields, pairs, Infinity);
    return OK;
  }),
  hsetnx: editing('hash', (fields, pair) => integer(fields.has(pair[0] as string) ? 0 : put(fields, pair))),
  hsetex: editing('hash', hsetex),
  hdel: editing('hash', remove),
  hincrby: editing('hash', hincrby),
  hincrbyfloat: editing('hash', (fields, [name = '', by], model) => {
    put(fields, [name, String(Number(fields.get(name)?.value ?? 0) + Number(by))]);
    return shown(fields, name, model);
  }),
  hget: reading('hash', (fields, [name = ''], model) => shown(fields, name, model)),
  hmget: reading('hash', (fields, names, model) => array(names.map((name) => shown(fields, name, model)))),
  hexists: reading('hash', (fields, [name = '']) => integer(Number(fields.has(name)))),
  hstrlen: reading('hash', (fields, [name = '']) => integer(fields.get(name)?.value.length ?? 0)),
  hlen: reading('hash', ({ size }) => integer(size)),
  hkeys: reading('hash', (fields) => inAnyOrder(`*${fields.size}`, rowsOf(fields))),
  hvals: reading('hash', (fields) => {
    const values = [...fields.values()].map(({ value }) => value);
    return inAnyOrder(`*${fields.size}`, values);
  }),
  hgetall: reading('hash', (fields, _, { protocol }) =>
    inAnyOrder(protocol === 3 ? `%${fields.size}` : `*${2 * fields.size}`, rowsOf(fields, true), true),
  ),
  hrandfield: reading('hash', sample),
  hscan: reading('hash', (fields, words) => wholeScan(fields, !words.includes('NOVALUES'))),
  hgetdel: eachField('nil', ({ value }) => [bulk(value), 0]),
  hgetex: eachField('nil', ({ value, expiry }, options, model) => [bulk(value), expiryIn(options, model) ?? expiry]),
  hpersist: eachField(-2, ({ expiry }) => [integer(expiry === Infinity ? -1 : 1), Infinity]),
  hexpire: expire('EX'),
  hpexpire: expire('PX'),
  hexpireat: expire('EXAT'),
  hpexpireat: expire('PXAT'),
  httl: remaining((expiry, now) => (expiry - now) / 1000),
  hpttl: remaining((expiry, now) => expiry - now),
  hexpiretime: remaining((expiry) => expiry / 1000),
  hpexpiretime: remaining((expiry) => expiry),
};
