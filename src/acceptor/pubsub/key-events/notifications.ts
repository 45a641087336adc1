/**
 * Keyspace notifications: publishes the key events that `notify-keyspace-events` selects.
 * The channels for keys, each with its message and option letter. Those for the fields of hashes are in notifications.ts.
 *
 *   __keyspace@<database>__:<key>     event       K
 *   __keyevent@<database>__:<event>   key         E
 */
import { asBuffer } from '../../../base/system/bytes.js';
import {
  CLASS_CHANGES,
  CLASS_EVICTED,
  CLASS_EXPIRED,
  CLASS_FIELDS,
  CLASS_GENERIC,
  CLASS_HASH,
  CLASS_LIST,
  CLASS_MISS,
  CLASS_MODULE,
  CLASS_NEW,
  CLASS_OVERWRITTEN,
  CLASS_SET,
  CLASS_STREAM,
  CLASS_STRING,
  CLASS_TYPE_CHANGED,
  CLASS_ZSET,
  NOTE_CLASS_SHIFT,
} from '../../../engine/layout/note.js';
import type { KeyNote } from '../../../rings/messages/notes.js';
import type { Audience, PubSub } from '../registry.js';
import { EVENT_NAMES } from './event-names.js';
import type { NoteReader } from './key-notes.js';

const FIELD_CHANNELS = 'STIV';
const FIELD_KINDS = ['subkeyspace', 'subkeyevent', 'subkeyspaceitem', 'subkeyspaceevent'];

const counted = (text: string): string => `${text.length}:${text}`;

/**
 * Publishes the events on the fields of hashes, which Redis calls subkeys. The channels, each with its message and
 * option letter; `fields` is a list of `<length>:<name>`, separated by commas:
 *
 *   __subkeyspace@<database>__:<key>                    <event>|<fields>          S
 *   __subkeyevent@<database>__:<event>                  <length>:<key>|<fields>   T
 *   __subkeyspaceitem@<database>__:<key> LF <field>     <event>                   I
 *   __subkeyspaceevent@<database>__:<event>|<key>       <fields>                  V
 *
 * `channels` has letters of FIELD_CHANNELS.
 */
function publishFields(pubsub: Audience, channels: string, note: KeyNote): void {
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
function stringsOf(note: Uint8Array): string[] {
  const bytes = asBuffer(note);
  const strings: string[] = [];
  for (let at = 0; at < bytes.length;) {
    const end = at + 4 + bytes.readUInt32LE(at);
    strings.push(bytes.toString('latin1', at + 4, end));
    at = end;
  }
  return strings;
}

/** Event classes by option letter. `a`, for arrays, has no events. */
const CLASSES: Readonly<Record<string, number>> = {
  g: CLASS_GENERIC,
  $: CLASS_STRING,
  h: CLASS_HASH,
  s: CLASS_SET,
  l: CLASS_LIST,
  z: CLASS_ZSET,
  t: CLASS_STREAM,
  d: CLASS_MODULE,
  x: CLASS_EXPIRED,
  e: CLASS_EVICTED,
  n: CLASS_NEW,
  o: CLASS_OVERWRITTEN,
  c: CLASS_TYPE_CHANGED,
  m: CLASS_MISS,
  A: CLASS_CHANGES,
};

interface Event {
  readonly name: string;
  readonly bytes: Buffer;
}

const EVENTS: ReadonlyMap<number, Event> = new Map(
  [...EVENT_NAMES].map(([event, name]) => [event, { name, bytes: Buffer.from(name) }]),
);

export class KeyspaceNotifications implements NoteReader {
  #byKey = false;
  #byEvent = false;
  /** The chosen letters of FIELD_CHANNELS. */
  #fieldChannels = '';
  /** Classes of events that are published. */
  classes = 0;
  /** Where they are published. */
  audience: () => Audience;

  readonly #pubsub: PubSub;

  constructor(pubsub: PubSub) {
    this.#pubsub = pubsub;
    this.audience = () => pubsub;
  }

  /** Applies the value of `notify-keyspace-events`. */
  configure(letters: string): void {
    this.#byKey = letters.includes('K');
    this.#byEvent = letters.includes('E');
    const chosen = [...letters].reduce((classes, letter) => classes | (CLASSES[letter] ?? 0), 0);
    this.#fieldChannels = [...FIELD_CHANNELS].filter((letter) => letters.includes(letter)).join('');
    const hasFields = this.#fieldChannels !== '' && (chosen & CLASS_HASH) !== 0;
    this.classes = (this.#byKey || this.#byEvent ? chosen : 0) | (hasFields ? CLASS_FIELDS : 0);
  }

  note(note: KeyNote): void {
    this.publish(note, this.audience());
  }

  publish(note: KeyNote, audience: Audience): void {
    if (note.key === undefined) this.#closeSubscribers(note);
    else if (note.event >> NOTE_CLASS_SHIFT === CLASS_FIELDS) publishFields(audience, this.#fieldChannels, note);
    else this.#publishKey(note, audience);
  }

  /** An event without its key cannot be published. Only a closed connection tells a subscriber that it has missed one. */
  #closeSubscribers({ event, database }: KeyNote): void {
    const close = (kind: string, topic?: string): void =>
      this.#pubsub.closeSubscribers(`__${kind}@${database}__:${topic ?? ''}`, topic !== undefined);
    const name = EVENT_NAMES.get(event);
    if (name !== undefined && this.#byKey) close('keyspace');
    if (name !== undefined && this.#byEvent) close('keyevent', name);
    if (event >> NOTE_CLASS_SHIFT !== CLASS_FIELDS) return;
    for (const letter of this.#fieldChannels) close(FIELD_KINDS[FIELD_CHANNELS.indexOf(letter)] as string);
  }

  #publishKey({ event: number, database, key: bytes }: KeyNote, pubsub: Audience): void {
    const event = EVENTS.get(number);
    if (event === undefined || bytes === undefined) return;
    const key = asBuffer(bytes);
    if (this.#byKey) {
      const channel = `__keyspace@${database}__:${key.toString('latin1')}`;
      pubsub.publish(channel, event.bytes, 0, event.bytes.length);
    }
    if (this.#byEvent) pubsub.publish(`__keyevent@${database}__:${event.name}`, key, 0, key.length);
  }
}
