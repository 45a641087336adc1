/**
 * Estimates what a command of a logged script stores. A shard's real memory use differs between replicas, so the
 * estimate comes from the arguments and the data alone.
 */

import { type Command, commandByName } from '../../../../config/commands/table.js';
import type { Reply } from '../../session/contract.js';
import type { Session } from '../../session/session.js';
import { headerOf, numberOf } from '../ordered/replies.js';

type Words = readonly (string | number)[];

const WORD_BYTES = 16;
const ELEMENT_BYTES = 32;
const SAMPLES = 8;

/** The commands that can extend the string at their first key by more than their arguments. */
const EXTENDING: ReadonlySet<string> = new Set(['setrange', 'setbit', 'bitfield', 'pfadd', 'pfmerge']);

/** The commands that store a computed value, and the index of its key. 0: it follows a keyword. */
const DESTINATIONS: ReadonlyMap<string, number> = new Map([
  ...'sinterstore sunionstore sdiffstore zunionstore zinterstore zdiffstore zrangestore geosearchstore restore'
    .split(' ')
    .map((name) => [name, 1] as const),
  // COPY's destination may be in another database, and its source is as large.
  ['copy', 1],
  ['bitop', 2],
  ['sort', 0],
  ['georadius', 0],
  ['georadiusbymember', 0],
]);

/** By the reply of TYPE: the command that counts the elements, then the one that reads some, with its options. */
const MEASURES: Readonly<Record<string, readonly [string, string, ...Words]>> = {
  '+list\r\n': ['llen', 'lrange', 0, SAMPLES - 1],
  '+set\r\n': ['scard', 'srandmember', SAMPLES],
  '+hash\r\n': ['hlen', 'hrandfield', SAMPLES, 'withvalues'],
  '+zset\r\n': ['zcard', 'zrandmember', SAMPLES],
  '+stream\r\n': ['xlen', 'xrange', '-', '+', 'count', SAMPLES],
};

export function bytesOfWords(words: Words): number {
  let bytes = WORD_BYTES * words.length;
  for (const word of words) if (typeof word === 'string') bytes += word.length;
  return bytes;
}

export function mayHaveMeter({ name }: Command): boolean {
  return EXTENDING.has(name) || DESTINATIONS.has(name);
}

/** Call before a command. If it can store more than its arguments, returns a function that says how much afterwards. */
export function meterOf(session: Session, { name }: Command, words: Words): (() => number) | undefined {
  if (EXTENDING.has(name)) {
    const key = String(words[1]);
    const before = lengthOf(session, key);
    return () => Math.max(0, lengthOf(session, key) - before);
  }
  const index = DESTINATIONS.get(name);
  if (index === undefined) return undefined;
  const at = index || words.slice(0, -1).findLastIndex((word) => /^store(dist)?$/i.test(String(word))) + 1;
  return at === 0 ? undefined : () => sizeOf(session, String(words[at]));
}

function read(session: Session, name: string, ...args: Words): Reply {
  return session.call(commandByName(name) as Command, args, 0);
}

function lengthOf(session: Session, key: string): number {
  return Math.max(0, numberOf(read(session, 'strlen', key)));
}

/** A collection's elements, or a string's bytes. */
export function countOf(session: Session, key: string): number {
  const counter = MEASURES[headerOf(read(session, 'type', key))]?.[0];
  return counter === undefined ? lengthOf(session, key) : numberOf(read(session, counter, key));
}

function sizeOf(session: Session, key: string): number {
  const measure = MEASURES[headerOf(read(session, 'type', key))];
  if (measure === undefined) return lengthOf(session, key);
  const [counter, sampler, ...options] = measure;
  const count = numberOf(read(session, counter, key));
  const { start, end } = read(session, sampler, key, ...options);
  return count * ELEMENT_BYTES + (end - start) * Math.max(1, count / SAMPLES);
}
