/** Makes the disk of a server process slow, or lets it hang, while the process runs. */
import { renameSync, writeFileSync } from 'node:fs';
import type { ClusterNode } from './cluster/node.js';

const PRELOAD = new URL('./sick-disk.mjs', import.meta.url);

/** A call with this delay ends when the disk is healed. */
export const HANGS = Number.MAX_SAFE_INTEGER;

export interface Sickness {
  readonly writeMs?: number;
  readonly syncMs?: number;
  /** Asynchronous calls block their thread too, as if the server had made them in place. */
  readonly blocks?: boolean;
}

export class SickDisk {
  readonly #file: string;

  /** Construct before the node starts. */
  constructor(node: Pick<ClusterNode, 'directory' | 'env'>) {
    this.#file = `${node.directory}.sickness`;
    const NODE_OPTIONS = `${node.env.NODE_OPTIONS ?? ''} --import=${PRELOAD}`;
    node.env = { ...node.env, NODE_OPTIONS, SICK_DISK_FILE: this.#file };
    this.heal();
  }

  /** Takes effect within a few milliseconds, also on the calls that wait. */
  set(sickness: Sickness): void {
    writeFileSync(`${this.#file}.next`, JSON.stringify(sickness));
    renameSync(`${this.#file}.next`, this.#file);
  }

  heal(): void {
    this.set({});
  }
}
