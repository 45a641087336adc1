/** Writes the source's snapshot and commands to the destination. A refusal is an error, unless the comparison will mend it. */

import { ReplyError } from '../../../acceptor/clients/in-process/reply-parser.js';
import type { Word } from '../../../acceptor/clients/in-process/request-writer.js';
import { takesTransactions } from '../fit.js';
import { assertEmpty, databasesOf, isPartitioned, leaderlessOf } from '../keyspace.js';
import { flushLibraries, writeLibraries } from '../libraries.js';
import type { Link } from '../link.js';
import { asClientRequests, mayFail } from './client-request.js';
import type { SnapshotFile } from './snapshot-file.js';
import { type Request, requestOf } from './stream.js';
import { Suspects } from './suspects.js';

const KEY_SHOWN = 100;

export function showKey(key: Word): string {
  return JSON.stringify(String(key).slice(0, KEY_SHOWN));
}

export class Destination {
  readonly #link: Link;
  readonly #file: SnapshotFile;
  #refusal: Error | undefined;
  /** An older server, feature level or ACL user may lack them. */
  #hasTransactions = false;
  #isPartitioned = false;
  /** This database has no transactions. */
  #leaderless: number | undefined;
  #selected = 0;
  /** The commands sent since MULTI. */
  #queued: Request[] | undefined;
  /** A snapshot has been loaded, so the commands are those of the stream. */
  #isFollowing = false;
  readonly suspects: Suspects = new Suspects();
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
    this.#isFollowing = false;
    await this.#link.call('FLUSHALL');
    this.isChanged = true;
    this.#hasTransactions = await takesTransactions(this.#link);
    this.#isPartitioned = await isPartitioned(this.#link);
    this.#leaderless = await leaderlessOf(this.#link);
    this.suspects.clear();
    let total = 0;
    for (const { requests, keys } of this.#file.requests()) {
      for (const request of requests) {
        this.suspects.noteCopy(request);
        this.#relay(request);
      }
      await this.#wait();
      total += keys;
      onKeys(total);
    }
    this.#send(requestOf('SELECT', database));
    await this.#wait(0);
    this.#isFollowing = true;
  }

  /** Resolves when all commands of the stream have been answered. */
  async apply(requests: readonly Request[]): Promise<void> {
    for (const request of requests.flatMap(asClientRequests)) {
      this.suspects.noteCommand(request);
      // The keys of the source's transactions may be in several groups.
      if (request.name !== 'MULTI' || !this.#isPartitioned) this.#relay(request);
    }
    await this.#wait(0);
  }

  #relay(request: Request): void {
    if (request.name === 'MULTI') this.#begin();
    else if (request.name === 'EXEC') this.#commit();
    else this.#send(request);
  }

  #begin(): void {
    if (!this.#hasTransactions || this.#selected === this.#leaderless) return;
    this.#send(requestOf('MULTI'));
    this.#queued = [];
  }

  #commit(): void {
    const queued = this.#queued;
    if (queued === undefined) return;
    this.#queued = undefined;
    this.#link.send(['EXEC'], (reply) => {
      if (Array.isArray(reply)) for (const [i, request] of queued.entries()) this.#check(request, reply[i]);
      else this.#check(requestOf('EXEC'), reply);
    });
  }

  #send(request: Request): void {
    if (request.name === 'SELECT') this.#selected = Number(String(request.words[1]));
    this.#queued?.push(request);
    this.#link.send(request.words, (reply) => this.#check(request, reply));
  }

  #check(request: Request, reply: unknown): void {
    const { words } = request;
    if (!(reply instanceof ReplyError) || mayFail(words, reply.message)) return;
    if (this.#isFollowing && this.suspects.explain(request, reply.message)) return;
    this.#refusal ??= new Error(
      `the destination refuses ${words[0]} ${showKey(words[String(words[0]) === 'EVAL' ? 3 : 1] ?? '')}: ${reply.message}`,
    );
  }

  async #wait(mostInFlight?: number): Promise<void> {
    await this.#link.waitForCapacity(mostInFlight);
    if (this.#refusal !== undefined) throw this.#refusal;
  }
}
