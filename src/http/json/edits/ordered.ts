/** The shapes of bodies that write lists, sorted sets and streams. */
import {
  EDIT_LPUSH,
  EDIT_LREM,
  EDIT_LSET,
  EDIT_LTRIM,
  EDIT_RPUSH,
  EDIT_STRING,
  EDIT_XADD,
  EDIT_XDEL,
  EDIT_XTRIM,
  EDIT_ZADD,
  EDIT_ZREM,
} from '../../../engine/layout/edits.js';
import { Problem } from '../../problem.js';
import { entryIdOf, integerOf, scoreOf } from '../values.js';
import { arrayOf, type Shape } from './shape.js';
import type { EditWriter, Element } from './writer.js';

/** Each value to remove costs a pass over the list, during which the key is held. */
const REMOVED_VALUES_MAX = 100;

export function listValue(edits: EditWriter): Shape {
  return arrayOf(edits.element((element) => edits.of('rpush').add(EDIT_RPUSH, element)));
}

export function listPatch(edits: EditWriter): Shape {
  let removed = 0;
  const remove = (element: Element) => {
    if (++removed > REMOVED_VALUES_MAX) throw new Problem(413, `at most ${REMOVED_VALUES_MAX} values to remove`);
    edits.of('lrem').add(EDIT_LREM, element);
  };
  const setAt = (index: string) =>
    edits.element((element) => edits.of('lset').add(EDIT_LSET, element, BigInt(integerOf(index, 'index'))));
  const members = new Map<string, Shape>([
    ['set', { member: setAt }],
    ['remove', arrayOf(edits.element(remove))],
    ['prepend', arrayOf(edits.element((element) => edits.of('lpush').add(EDIT_LPUSH, element)))],
    ['append', listValue(edits)],
    ['trim', keptRange(edits)],
  ]);
  return { member: (name) => members.get(name) };
}

function keptRange(edits: EditWriter): Shape {
  const ends: bigint[] = [];
  const word = (text: string) => {
    if (ends.push(BigInt(integerOf(text, 'index'))) === 2) edits.of('ltrim').add(EDIT_LTRIM, '', ...ends);
  };
  return { item: () => (ends.length < 2 ? { word } : undefined), end: () => ends.length === 2 };
}

function scoreFor(edits: EditWriter, name: string): Shape {
  return { word: (text) => edits.of('zadd').add(EDIT_ZADD, edits.decode(name), scoreOf(text)) };
}

export function zsetValue(edits: EditWriter): Shape {
  return { member: (name) => scoreFor(edits, name), item: () => scoredMember(edits) };
}

function scoredMember(edits: EditWriter): Shape {
  let member: Element | undefined;
  let score: number | undefined;
  return {
    member(name) {
      if (name === 'member') return edits.element((element) => (member = element));
      return name === 'score' ? { word: (text) => (score = scoreOf(text)) } : undefined;
    },
    end() {
      if (member === undefined || score === undefined) return false;
      edits.of('zadd').add(EDIT_ZADD, member, score);
      return true;
    },
  };
}

export function zsetPatch(edits: EditWriter): Shape {
  const remove = (name: string) => edits.of('zrem').add(EDIT_ZREM, edits.decode(name));
  return { member: (name) => ({ ...scoreFor(edits, name), null: () => remove(name) }) };
}

export function streamValue(edits: EditWriter): Shape {
  return { item: () => streamEntry(edits) };
}

function streamEntry(edits: EditWriter): Shape {
  const list = edits.of('xadd');
  const edit = list.add(EDIT_XADD, '', 0n, 0n, 0n);
  const value = edits.element((element) => list.add(EDIT_STRING, element));
  let id: readonly bigint[] = [0n, 0n];
  let strings = 0;
  const takeId = (text: string) => {
    if (text === '*') return;
    id = entryIdOf(text);
    if (id.every((part) => part === 0n)) throw new Problem(400, 'the ID of an entry must be greater than 0-0');
  };
  const takeField = (name: string) => {
    list.add(EDIT_STRING, edits.decode(name));
    strings += 2;
    return value;
  };
  return {
    member: (name) => (name === 'id' ? { word: takeId } : name === 'fields' ? { member: takeField } : undefined),
    end() {
      list.setOperands(edit, [...id, BigInt(strings)]);
      return strings !== 0;
    },
  };
}

export function streamPatch(edits: EditWriter): Shape {
  const members = new Map<string, Shape>([
    ['remove', arrayOf({ word: (text) => edits.of('xdel').add(EDIT_XDEL, '', ...entryIdOf(text)) })],
    ['append', streamValue(edits)],
    ['maxLength', { word: (text) => edits.of('xtrim').add(EDIT_XTRIM, '', BigInt(integerOf(text, 'maxLength', 0))) }],
  ]);
  return { member: (name) => members.get(name) };
}
