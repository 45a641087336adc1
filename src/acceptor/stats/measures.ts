/** Passes the size and time of single commands to COMMANDLOG's logs of large commands, and to HOTKEYS' session. */

import { eachKey } from '../../config/commands/find-keys.js';
import { type Command, commandById } from '../../config/commands/table.js';
import { FRAME_COMMAND } from '../../engine/layout/batch.js';
import {
  MEASURED_FRAME,
  MEASURED_MICROS,
  MEASURED_REPLY,
  MEASURED_REQUEST,
  MEASURED_WEIGHT,
  NOTE_MEASURED,
} from '../../engine/layout/note.js';
import type { KeyNote } from '../../rings/messages/notes.js';
import type { Client } from '../clients/client.js';
import type { Environment } from '../environment.js';
import { SlowLog, type SlowWords, startOf, wordsOfNote } from './slow-log.js';
import { KeyProfile, type ProfileOptions } from './top-keys/key-profile.js';

export interface Measure {
  readonly command: Command;
  readonly client: Pick<Client, 'address' | 'name'> | undefined;
  readonly requestBytes: number;
  readonly replyBytes: number;
  readonly micros: number;
  /** The commands that it stands for in the sample; 0 if it is not in it. */
  readonly weight: number;
  readonly words: () => SlowWords;
}

export class Measures {
  readonly largeRequests: SlowLog;
  readonly largeReplies: SlowLog;
  /** The latest session of HOTKEYS START. */
  profile: KeyProfile | undefined;
  readonly #environment: Environment;
  readonly #client: (connection: number) => Client | undefined;
  readonly #updateShards: () => void;

  /** `updateShards` is called when `sampleRatio` changes. */
  constructor(environment: Environment, client: (connection: number) => Client | undefined, updateShards: () => void) {
    const { config } = environment;
    this.#environment = environment;
    this.#client = client;
    this.#updateShards = updateShards;
    this.largeRequests = new SlowLog(() => config.current.commandlogLargeRequestMaxLen);
    this.largeReplies = new SlowLog(() => config.current.commandlogLargeReplyMaxLen);
    config.on('commandlog-large-request-max-len', () => queueMicrotask(() => this.largeRequests.trim()));
    config.on('commandlog-large-reply-max-len', () => queueMicrotask(() => this.largeReplies.trim()));
  }

  /** 0 while nothing is sampled. */
  get sampleRatio(): number {
    return this.profile?.isActive ? this.profile.options.ratio : 0;
  }

  startProfile(options: ProfileOptions): void {
    this.profile = new KeyProfile(options, this.#environment, this.#updateShards);
    this.#updateShards();
  }

  /** Takes the measures among a shard's notes. */
  take(notes: readonly KeyNote[]): void {
    for (const { event, key, connection } of notes) {
      if (event !== NOTE_MEASURED || key === undefined) continue;
      const view = new DataView(key.buffer, key.byteOffset, key.byteLength);
      this.add({
        command: commandById(view.getUint16(MEASURED_FRAME + FRAME_COMMAND, true)) as Command,
        client: this.#client(connection),
        requestBytes: view.getUint32(MEASURED_REQUEST, true),
        replyBytes: view.getUint32(MEASURED_REPLY, true),
        micros: view.getFloat32(MEASURED_MICROS, true),
        weight: view.getUint32(MEASURED_WEIGHT, true),
        // The copy lets go of the other notes' bytes.
        words: () => wordsOfNote({ frame: key.slice(MEASURED_FRAME) }),
      });
    }
  }

  add(measure: Measure): void {
    const { command, requestBytes, replyBytes, micros, weight } = measure;
    const { current } = this.#environment.config;
    this.#log(this.largeRequests, current.commandlogRequestLargerThan, requestBytes, measure);
    this.#log(this.largeReplies, current.commandlogReplyLargerThan, replyBytes, measure);
    if (weight === 0 || !this.profile?.isActive) return;
    const args = measure.words().words.slice(command.name.split('|').length).map(startOf);
    // A key that is too long to be in the frame is described by a string.
    const keys = Array.from(eachKey(command, args), ({ key }) => key).filter((key) => ArrayBuffer.isView(key));
    this.profile.add(keys, micros, requestBytes + replyBytes, weight);
  }

  #log(log: SlowLog, threshold: number, amount: number, { command, client, words }: Measure): void {
    if (threshold < 0 || amount < threshold || command.flags.has('skip_slowlog')) return;
    const { now, toWallClock } = this.#environment;
    const { address = '', name = '' } = client ?? {};
    const { words: shown, missing } = words();
    log.add({ at: Math.floor(toWallClock(now()) / 1000), amount, address, name }, shown, missing);
  }
}
