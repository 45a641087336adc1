/**
 * Publishes the events on the fields of hashes, which Redis calls subkeys. The channels, each with its message and
 * option letter; `fields` is a list of `<length>:<name>`, separated by commas:
 *
 *   __subkeyspace@<database>__:<key>                    <event>|<fields>          S
 *   __subkeyevent@<database>__:<event>                  <length>:<key>|<fields>   T
 *   __subkeyspaceitem@<database>__:<key> LF <field>     <event>                   I
 *   __subkeyspaceevent@<database>__:<event>|<key>       <fields>                  V
 */
import { CLASS_FIELDS, CLASS_HASH, NOTE_CLASS_SHIFT } from '../../engine/layout/note.js';
import type { KeyNote } from '../../message/notes.js';
import type { PubSub } from '../registry.js';
import { EVENT_NAMES } from './event-names.js';

export const FIELD_CHANNELS = 'STIV';

const counted = (text: string): string => `${text.length}:${text}`;

/** `channels` has letters of FIELD_CHANNELS. */
export function publishFields(pubsub: Pick<PubSub, 'publish'>, channels: string, note: KeyNote): void {
  const event = EVENT_NAMES.get(note.event ^ ((CLASS_FIELDS | CLASS_HASH) << NOTE_CLASS_SHIFT)) as string;
  const [key = '', ...names] = stringsOf(note.key as Uint8Array);
  const fields = names.map(counted).join(',');
  const publish = (kind: string, topic: string, message: string): void => {
    pubsub.publish(`__${kind}@${note.database}__:${topic}`, Buffer.from(message, 'latin1'), 0, message.length);
  };
  if (channels.includes('S')) publish('subkeyspace', key, `${event}|${fields}`);
  if (channels.includes('T')) publish('subkeyevent', event, `${counted(key)}|${fields}`);
  // The channel's name would be ambiguous.
  if (channels.includes('I') && !key.includes('\n')) {
    for (const name of names) publish('subkeyspaceitem', `${key}\n${name}`, event);
  }
  if (channels.includes('V')) publish('subkeyspaceevent', `${event}|${key}`, fields);
}

/** Decodes a note of CLASS_FIELDS to strings with a character for each byte. */
function stringsOf({ buffer, byteOffset, byteLength }: Uint8Array): string[] {
  const bytes = Buffer.from(buffer, byteOffset, byteLength);
  const strings: string[] = [];
  for (let at = 0; at < byteLength; ) {
    const end = at + 4 + bytes.readUInt32LE(at);
    strings.push(bytes.toString('latin1', at + 4, end));
    at = end;
  }
  return strings;
}
