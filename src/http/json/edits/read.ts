/** Converts the JSON body of a write to a collection into a list of edits. */

import type { Steps } from '../../../acceptor/scheduling/slices.js';
import { type Command, commandByName } from '../../../config/commands/table.js';
import type { CollectionType } from '../../../coordinator/handlers/compare-and-set/collection-types.js';
import type { Edits } from '../../../coordinator/handlers/compare-and-set/compare-and-set.js';
import { EDIT_JSON_MERGE, EDIT_JSON_SET } from '../../../engine/layout/edits.js';
import { Problem } from '../../problem.js';
import type { Encoding } from '../reply-text.js';
import { withoutBom } from '../walk.js';
import { listPatch, listValue, streamPatch, streamValue, zsetPatch, zsetValue } from './ordered.js';
import { arrayOf, readShape, type Shape } from './shape.js';
import { EditWriter } from './writer.js';

const JSON_MERGE = commandByName('json.merge') as Command;

/** A body is a whole value or a patch. */
type Form = 'value' | 'patch';
type Body = readonly [shapeOf: (edits: EditWriter) => Shape, expected: string];

const BODIES: Readonly<Record<Exclude<CollectionType['name'], 'json'>, Record<Form, Body>>> = {
  hash: {
    value: [hashValue, 'an object of strings or numbers'],
    patch: [hashPatch, 'an object of strings, numbers or nulls'],
  },
  set: {
    value: [setValue, 'an array of strings or numbers'],
    patch: [setPatch, '{"add": [...], "remove": [...]} with strings or numbers'],
  },
  list: {
    value: [listValue, 'an array of strings or numbers'],
    patch: [listPatch, '{"set": {"0": ...}, "remove": [...], "prepend": [...], "append": [...], "trim": [0, -1]}'],
  },
  zset: {
    value: [zsetValue, 'an object of scores, or an array of {"member": ..., "score": ...}'],
    patch: [zsetPatch, 'an object of scores or nulls'],
  },
  stream: {
    value: [streamValue, 'an array of {"id": ..., "fields": {...}}, each with at least one field'],
    patch: [streamPatch, '{"remove": [IDs], "append": [{"id": ..., "fields": {...}}], "maxLength": ...}'],
  },
};

/** Throws 400 if the body does not have the form. A patch must not repeat a name, as after `readPatch`. */
export function* readEdits(body: Buffer, type: CollectionType, form: Form, encoding: Encoding): Steps<Edits> {
  if (type.name === 'json') return documentEdits(body, type, form, encoding);
  const [shapeOf, expected] = BODIES[type.name][form];
  const edits = new EditWriter(body.length, encoding);
  yield* readShape(body, shapeOf(edits), `a ${type.name} takes ${expected}`);
  const { list, commands } = yield* edits.finish();
  if (form === 'value' && list.length === 0 && type.name !== 'stream') {
    throw new Problem(400, `a ${type.name} cannot be empty; DELETE removes the key`);
  }
  return { type, list, commands };
}

/** The engine parses the text. */
function documentEdits(body: Buffer, type: CollectionType, form: Form, encoding: Encoding): Edits {
  if (encoding !== 'utf8') throw new Problem(400, "the parameter 'encoding' does not apply to a JSON document");
  const list = Buffer.concat([Buffer.of(form === 'value' ? EDIT_JSON_SET : EDIT_JSON_MERGE), withoutBom(body)]);
  return { type, list, commands: [form === 'value' ? type.add : JSON_MERGE] };
}

function valueFor(edits: EditWriter, name: string): Shape {
  return edits.element((value) => edits.of('hset').put(edits.decode(name), value));
}

function hashValue(edits: EditWriter): Shape {
  return { member: (name) => valueFor(edits, name) };
}

function hashPatch(edits: EditWriter): Shape {
  const remove = (name: string) => edits.of('hdel').put(edits.decode(name), null);
  return { member: (name) => ({ ...valueFor(edits, name), null: () => remove(name) }) };
}

function setValue(edits: EditWriter): Shape {
  return arrayOf(edits.element((member) => edits.of('sadd').put(member, '')));
}

function setPatch(edits: EditWriter): Shape {
  const removals = arrayOf(edits.element((member) => edits.of('srem').put(member, null)));
  return { member: (name) => (name === 'add' ? setValue(edits) : name === 'remove' ? removals : undefined) };
}
