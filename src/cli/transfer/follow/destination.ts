/** Writes the source's snapshot and commands to the destination. Whatever makes the two differ is an error. */

import { ReplyError } from '../../../acceptor/clients/in-process/reply-parser.js';
import type { Word } from '../../../acceptor/clients/in-process/request-writer.js';
import { assertEmpty, databasesOf, isPartitioned } from '../keyspace.js';
import { flushLibraries, writeLibraries } from '../libraries.js';
import type { Link } from '../link.js';
import { asClientRequests, mayFail } from './client-request.js';
import { postponed } from './postpone.js';
import type { SnapshotFile } from './snapshot-file.js';
import type { Request } from './stream.js';

/** RDB types of hashes with expiring fields. */
const EXPIRING_HASHES: ReadonlySet<number | undefined> = new Set([22, 23, 24, 25]);
const KEY_SHOWN = 100;

export function showKey(key: Word): string {
  return JSON.stringify(String(key).slice(0, KEY_SHOWN));
}

export class Destination {
  readonly #link: Link;
  readonly #file: SnapshotFile;
  #refusal: Error | undefined;
  /** The server's count of evicted keys at the last check. */
  #evicted = 0;
  /** An older server, feature level or ACL user may lack them. */
  #hasTransactions = false;
  /** The commands sent since MULTI. */
  #queued: (readonly Word[])[] | undefined;
  /** Its own data has been deleted. */
  isChanged = false;

  constructor(link: Link, file: SnapshotFile) {
    this.#link = link;
    this.#file = file;
  }

  async hasKeys(): Promise<boolean> {
    return (await databasesOf(this.#link)).length !== 0;
  }

  assertEmpty(): Promise<void> {
    return assertEmpty(this.#link);
  }

  /** Replaces all function libraries. Resolves to the number that were skipped. */
  async loadLibraries(sources: readonly string[], skipsRefused: boolean): Promise<number> {
    await flushLibraries(this.#link);
    return writeLibraries(this.#link, sources, skipsRefused);
  }

  async replicationId(): Promise<string | undefined> {
    return (await this.#link.info('replication')).get('master_replid');
  }

  /** Replaces all keys with the snapshot's, and selects `database`. `onKeys` may throw to abort. */
  async load(database: string, onKeys: (keys: number) => void): Promise<void> {
    await this.#link.call('FLUSHALL');
    this.isChanged = true;
    // The keys of the source's transactions may be in several groups.
    if (await isPartitioned(this.#link)) this.#hasTransactions = false;
    else await this.#tryTransaction();
    this.#evicted = await this.#countEvicted();
    let total = 0;
    for (const { requests, keys } of this.#file.requests()) {
      for (const request of requests) this.#send(postponed(request, 0));
      await this.#wait();
      total += keys;
      onKeys(total);
    }
    this.#send(['SELECT', database]);
    await this.#wait(0);
  }

  /** The destination must be empty. */
  async #tryTransaction(): Promise<void> {
    for (const words of [['MULTI'], ['DEL', ''], ['EXEC']]) {
      this.#link.send(words, (reply) => {
        this.#hasTransactions = Array.isArray(reply);
      });
    }
    await this.#wait(0);
  }

  /** Resolves when all commands have succeeded. */
  async apply(requests: readonly Request[]): Promise<void> {
    const now = Date.now();
    for (const request of requests.flatMap(asClientRequests)) {
      const words = postponed(request, now);
      if (request.name === 'MULTI') this.#begin();
      else if (request.name === 'EXEC') this.#commit();
      else if (words[0] === 'RESTORE' && EXPIRING_HASHES.has(request.words[3]?.[0])) this.#restoreHash(words);
      else this.#send(words);
    }
    await this.#wait(0);
  }

  #begin(): void {
    if (!this.#hasTransactions) return;
    this.#send(['MULTI']);
    this.#queued = [];
  }

  #commit(): void {
    const queued = this.#queued;
    if (queued === undefined) return;
    this.#queued = undefined;
    this.#link.send(['EXEC'], (reply) => {
      if (Array.isArray(reply)) for (const [i, words] of queued.entries()) this.#check(words, reply[i]);
      else this.#check(['EXEC'], reply);
    });
  }

  /** The fields' expiry times are inside the payload, so it is taken apart to postpone them. */
  #restoreHash([, key, expiry, payload]: readonly Word[]): void {
    for (const request of this.#file.requestsOfKey(key as Buffer, payload as Buffer)) this.#send(postponed(request, 0));
    if (expiry !== 0) this.#send(['PEXPIREAT', key as Buffer, expiry as Word]);
  }

  /** Eviction loses keys without an error reply. */
  async assertNoEviction(): Promise<void> {
    const before = this.#evicted;
    this.#evicted = await this.#countEvicted();
    if (this.#evicted > before) throw new Error('the destination has evicted keys: raise its maxmemory');
  }

  async #countEvicted(): Promise<number> {
    return Number((await this.#link.info('stats')).get('evicted_keys'));
  }

  #send(words: readonly Word[]): void {
    this.#queued?.push(words);
    this.#link.send(words, (reply) => this.#check(words, reply));
  }

  #check(words: readonly Word[], reply: unknown): void {
    if (!(reply instanceof ReplyError) || mayFail(words, reply.message)) return;
    this.#refusal ??= new Error(
      `the destination refuses ${words[0]} ${showKey(words[String(words[0]) === 'EVAL' ? 3 : 1] ?? '')}: ${reply.message}`,
    );
  }

  async #wait(mostInFlight?: number): Promise<void> {
    await this.#link.waitForCapacity(mostInFlight);
    if (this.#refusal !== undefined) throw this.#refusal;
  }
}
