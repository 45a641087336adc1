/** Performs the effects of committed runs, in order: messages, log lines, MONITOR lines, ACL LOG and statistics. */

import { textOf } from '../../../acceptor/acl/latin1.js';
import type { Client } from '../../../acceptor/clients/client.js';
import type { ClientParts } from '../../../acceptor/clients/parts.js';
import type { Environment } from '../../../acceptor/environment.js';
import type { PubSubParts } from '../../../acceptor/pubsub/parts.js';
import type { SchedulingParts } from '../../../acceptor/scheduling/parts.js';
import type { Steps } from '../../../acceptor/scheduling/slices.js';
import type { StatsParts } from '../../../acceptor/stats/parts.js';
import { Fifo } from '../../../base/fifo.js';
import { commandById } from '../../../config/commands/table.js';
import type { ClusterParts } from '../../topology/parts.js';
import type { Effect, ScriptRun } from '../runner/run.js';
import { nameOf } from './needs.js';

export type EffectParts = Environment &
  SchedulingParts &
  ClientParts &
  PubSubParts &
  StatsParts &
  Pick<ClusterParts, 'routing'>;

interface Pending {
  readonly client: Client;
  readonly run: ScriptRun;
  readonly effects: readonly Effect[];
  readonly done: () => void;
}

/** More effects are performed in slices. */
const AT_ONCE = 128;
const LOG_LEVELS = ['debug', 'verbose', 'notice', 'warning'] as const;

/** Writes a line of `redis.log`. The field `script` tells it from the server's own lines. */
export function logScriptLine(log: Environment['log'], script: string, level: number, text: string): void {
  log[LOG_LEVELS[level] ?? 'warning'](textOf(text), { script });
}

export class EffectQueue {
  readonly #server: EffectParts;
  readonly #pending = new Fifo<Pending>();
  #isDraining = false;
  /** Resolves when the effects so far have been performed. Undefined if they have. */
  performed: Promise<void> | undefined;

  constructor(server: EffectParts) {
    this.#server = server;
  }

  add(client: Client, run: ScriptRun, effects: readonly Effect[]): void {
    if (!this.#isDraining && effects.length <= AT_ONCE) {
      for (const effect of effects) this.#perform(client, run, effect);
      return;
    }
    // The client's next PUBLISH must not overtake its script's messages.
    this.performed = new Promise((done) => this.#pending.push({ client, run, effects, done }));
    client.connection.waitUntil('script-messages', this.performed);
    if (this.#isDraining) return;
    this.#isDraining = true;
    void this.#server.slices.run(this.#drain());
  }

  *#drain(): Steps<void> {
    for (let next = this.#pending.shift(); next !== undefined; next = this.#pending.shift()) {
      const { client, run, effects } = next;
      for (const effect of effects) {
        this.#perform(client, run, effect);
        yield;
      }
      next.done();
    }
    this.#isDraining = false;
    this.performed = undefined;
  }

  #perform(client: Client, run: ScriptRun, effect: Effect): void {
    const { publisher, log, monitors, access } = this.#server;
    switch (effect.kind) {
      case 'publish': {
        const message = Buffer.from(effect.message, 'latin1');
        publisher[effect.isShard ? 'publishToShard' : 'publish'](effect.channel, message, 0, message.length);
        break;
      }
      case 'log':
        logScriptLine(log, nameOf(run), effect.level, effect.text);
        break;
      case 'monitor':
        monitors.showScriptCall(effect.database, effect.words);
        break;
      case 'denial':
        access.noteDenial(client.connection, run.user?.name ?? '', effect.denial, 'lua');
        break;
      case 'count':
        this.#count(effect);
    }
  }

  #count({ command: id, error, ran, times }: Extract<Effect, { kind: 'count' }>): void {
    const { stats } = this.#server;
    const command = commandById(id);
    if (error !== undefined) stats.noteError(error, times);
    if (command === undefined) return;
    if (ran) stats.note(command, 0, error !== undefined, times);
    else stats.noteRejected(command, times);
  }
}
