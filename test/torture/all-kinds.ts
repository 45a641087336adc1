/**
 * Writes every kind of key during the faults. Each key whose writes were all acknowledged must stay as it is,
 * and the search indexes must find it.
 */
import type { ClusterNode } from '../support/cluster/node.js';
import { ask } from '../support/cluster/retry.js';
import {
  type Call,
  faultsOfKind,
  INDEX_KINDS,
  KEY_KINDS,
  type KeyKind,
  searchKind,
  writeKind,
} from '../support/key-kinds.js';
import type { RawClient } from '../support/raw-client.js';
import { sleep, soon, waitFor } from '../support/wait.js';
import type { Subject } from './subject.js';

const PAUSE_MS = 80;
const TIMEOUT_MS = 2000;
/** Older keys are deleted after a round, so that rounds do not get ever longer. */
const KEPT = 2 * KEY_KINDS.length;

export class AllKinds {
  readonly #cluster: Subject;
  readonly #written: { key: string; kind: KeyKind }[] = [];
  #attempts = 0;
  #successes = 0;
  /** The number of INDEX_KINDS that are known to exist. */
  #indexes = 0;
  #wasInterrupted = false;

  constructor(cluster: Subject) {
    this.#cluster = cluster;
  }

  /** Writes until the result is called. */
  start(): () => Promise<void> {
    let isEnding = false;
    const ended = (async () => {
      for (; !isEnding; await sleep(PAUSE_MS)) await this.#writeNext();
    })();
    return () => {
      isEnding = true;
      return ended;
    };
  }

  async #writeNext(): Promise<void> {
    const { nodes } = this.#cluster;
    const node = nodes[this.#attempts++ % nodes.length];
    if (node?.isAwake !== true) return;
    const kind = KEY_KINDS[this.#successes % KEY_KINDS.length] as KeyKind;
    const key = `kind:${this.#attempts}:${kind.name}`;
    let client: RawClient | undefined;
    try {
      client = await node.open();
      const index = INDEX_KINDS[this.#indexes];
      const created = index && (await soon(client.call('FT.CREATE', ...index.source), TIMEOUT_MS));
      if (created === '-Index already exists') this.#wasInterrupted = true;
      if (created === 'OK' || created === '-Index already exists') this.#indexes++;
      await soon(writeKind(client.call.bind(client), kind, key), TIMEOUT_MS);
      this.#written.push({ key, kind });
      this.#successes++;
    } catch {
      // The outcome is unknown, so this kind gets another key.
    } finally {
      client?.close();
    }
  }

  /** For a healed cluster. It first writes the kinds that have had no turn yet. */
  async verify(): Promise<void> {
    await waitFor(async () => {
      await this.#writeNext();
      return this.#successes >= KEY_KINDS.length && this.#indexes === INDEX_KINDS.length;
    }, 60_000);
    const { nodes } = this.#cluster;
    // A creation that a fault has interrupted may have missed a group, and is completed by its repetition.
    if (this.#wasInterrupted)
      for (const { source } of INDEX_KINDS) await ask(nodes[0] as ClusterNode, 'FT.CREATE', ...source);
    this.#wasInterrupted = false;
    await Promise.all(nodes.map((node) => this.check(`node ${node.id}`, (...words) => ask(node, ...words))));
    for (const { key } of this.#written.splice(0, this.#written.length - KEPT))
      await ask(nodes[0] as ClusterNode, 'DEL', key);
  }

  async check(where: string, call: Call): Promise<void> {
    const faults: string[] = [];
    for (const { key, kind } of this.#written)
      faults.push(...(await faultsOfKind(call, kind, key, this.#cluster.skewMs?.())));
    for (const index of INDEX_KINDS) faults.push(...(await this.#faultsOfIndex(call, index)));
    if (faults.length !== 0) throw new Error(`${where} has wrong keys:\n${faults.join('\n')}`);
  }

  /** A key whose outcome is unknown may be found too, provided that it exists. */
  async #faultsOfIndex(call: Call, index: (typeof INDEX_KINDS)[number]): Promise<string[]> {
    const found = await searchKind(call, index);
    if (!Array.isArray(found)) return [`a search of ${index.name} replies ${found}`];
    const missed = this.#written.filter(({ key, kind }) => index.matches.includes(kind.name) && !found.includes(key));
    const faults = missed.map(({ key }) => `${index.name} misses ${key}`);
    for (const key of found) if ((await call('EXISTS', key)) !== 1) faults.push(`${index.name} has the deleted ${key}`);
    return faults;
  }
}
