/**
 * Handles the main thread's messages (messages/to-consensus.ts). A PUBLISH goes from here through peers/peers.ts to
 * peer-messages.ts on the other nodes.
 */
import { type MessagePort, receiveMessageOnPort } from 'node:worker_threads';
import type { FromConsensus, ToConsensus } from '../rings/messages/consensus.js';
import type { ShardCommits } from './apply/shard-commits.js';
import type { Driver } from './driver.js';
import type { Duties } from './group/duties.js';
import type { PaxosService } from './leaderless/service.js';
import { PUBLISHED, QUESTION, REPLY } from './peer-messages.js';
import { Peers } from './peers/peers.js';
import type { Succession } from './succession.js';
import { ALONE, type Transport } from './transport.js';

/** Operations on the thread as a whole (node.ts). */
export interface ThreadControl {
  /** Schedules a round. */
  wake(): void;
  drainProposals(): void;
  reportStatus(): void;
  shardMoved(shard: number, memory: WebAssembly.Memory): void;
  acceptorMoved(memory: WebAssembly.Memory): void;
  /** Returns an error message if this thread stays in its old memory. */
  moveTo(memory: WebAssembly.Memory): string | undefined;
  stop(goesOn: boolean): void;
}

export interface MainMessagesParts {
  readonly largePort: MessagePort;
  readonly post: (message: FromConsensus) => void;
  readonly thread: ThreadControl;
  readonly driver: Driver;
  readonly duties: Duties;
  readonly paxos: PaxosService | undefined;
  readonly transport: Transport;
  readonly shards: readonly ShardCommits[];
  readonly succession: Succession | undefined;
}

export class MainMessages {
  readonly #parts: MainMessagesParts;

  constructor(parts: MainMessagesParts) {
    this.#parts = parts;
  }

  /** Cases that end with `break` schedule a round; those that `return` need none. */
  handle(message: ToConsensus): void {
    const { driver, duties, paxos, transport, succession, shards, post, thread } = this.#parts;
    const { router, applier, readLease, snapshots, compaction } = driver.parts;
    driver.recallTail();
    switch (message.type) {
      case 'reservation':
        router.dryRuns.take(message);
        break;
      case 'deposal':
        router.takeDeposal(message);
        break;
      case 'lock-permit':
        router.lockPermit.take(message);
        break;
      case 'run-done':
        router.sequencer.takeResult(message);
        break;
      case 'run-lasts':
        router.longRuns.note(message);
        break;
      case 'local-done':
        applier.localDone(message.index);
        break;
      case 'register-requests':
        for (const request of message.requests) paxos?.request(request);
        break;
      case 'registers-allowed':
        paxos?.allow(message.isAllowed);
        break;
      case 'wait':
        // The writes that WAIT refers to may still be in the ring.
        thread.drainProposals();
        duties.wait(message);
        break;
      case 'admin':
        if (transport !== ALONE) duties.administer(message);
        else post({ type: 'admin-result', number: message.number, error: 'ERR this node has no peers' });
        break;
      case 'snapshot': {
        const { number } = message;
        if (compaction === undefined) post({ type: 'admin-result', number });
        compaction?.take((error) => {
          // The status is sent first, so that the client's next command sees the new snapshot.
          thread.reportStatus();
          post({ type: 'admin-result', number, error });
        });
        break;
      }
      case 'succeed':
        succession?.begin((error) => post({ type: 'admin-result', number: message.number, error }));
        break;
      case 'leaving':
        readLease.stop();
        // A round sends the lease's release now, because a stop may arrive before the next one.
        driver.work();
        break;
      case 'give-up':
        router.giveUp(() => post({ type: 'admin-result', number: message.number }));
        thread.drainProposals();
        break;
      case 'halt':
        driver.halt();
        break;
      case 'hold-shard':
        shards[message.shard]?.hold();
        post({ type: 'shard-held' });
        return;
      case 'shard-moved':
        thread.shardMoved(message.shard, message.memory as WebAssembly.Memory);
        break;
      case 'acceptor-moved':
        thread.acceptorMoved(message.memory as WebAssembly.Memory);
        break;
      case 'move':
        post({
          type: 'admin-result',
          number: message.number,
          error: thread.moveTo(message.memory as WebAssembly.Memory),
        });
        break;
      case 'snapshot-limits':
        compaction?.limit(message);
        return;
      case 'cut':
        snapshots.jobs.cutWanted(message);
        break;
      case 'snapshot-done':
        snapshots.jobs.snapshotDone(message);
        break;
      case 'snapshot-loaded':
        snapshots.jobs.snapshotLoaded(message);
        break;
      case 'publish':
        transport.broadcast({ kind: PUBLISHED, heads: message.heads }, message.bytes);
        return;
      case 'ask-peers': {
        const { number, topic, bytes } = message;
        const count = transport.broadcast({ kind: QUESTION, number, topic }, bytes);
        post({ type: 'peers-asked', number, count });
        return;
      }
      case 'answer-peer':
        transport.control(message.to, { kind: REPLY, number: message.number }, message.bytes);
        return;
      case 'tls':
        if (transport instanceof Peers) transport.useTls(message.tls);
        return;
      case 'secrets':
        if (transport instanceof Peers) transport.useSecrets(message.secrets);
        return;
      case 'guest-channel':
        if (transport instanceof Peers) transport.connectThreads(message.group, message.port as MessagePort);
        return;
      case 'clients':
        if (transport instanceof Peers) transport.serveClientsAt(message.address);
        return;
      case 'stop':
        thread.stop(message.goesOn);
        return;
    }
    thread.wake();
  }

  /** Returns the data for a PROPOSAL_LARGE record. */
  takeLarge(number: number): Uint8Array {
    // The message was posted before its ring record, and both keep their order.
    const large = receiveMessageOnPort(this.#parts.largePort)?.message as readonly [number, DataView] | undefined;
    if (large?.[0] !== number) throw new Error(`proposal ${number} has no data`);
    const [, { buffer, byteOffset, byteLength }] = large;
    return new Uint8Array(buffer, byteOffset, byteLength);
  }
}
