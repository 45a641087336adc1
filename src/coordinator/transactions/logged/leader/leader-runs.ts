/**
 * Does the dry runs that the leader's consensus thread asks for (consensus/propose/sequencer.ts), for the scripts of all
 * nodes.
 *
 * Next: leader-run.ts. The committed entries come to unit-applier.ts on every node.
 */
import { performance } from 'node:perf_hooks';
import { isDeepStrictEqual } from 'node:util';
import type { Client } from '../../../../acceptor/clients/client.js';
import { InProcessConnection } from '../../../../acceptor/clients/in-process/connection.js';
import type { Steps } from '../../../../acceptor/scheduling/slices.js';
import { runWork } from '../../../../acceptor/scheduling/work.js';
import type { RunWanted } from '../../../../rings/messages/leader-run.js';
import { ENTRY_KIND, LOG_SCRIPTS } from '../../../../rings/messages/log-entry.js';
import { Failure } from '../../../../rings/messages/value.js';
import type { ScriptHost } from '../../runner/run.js';
import type { Bodies } from '../bodies.js';
import { Recorder } from '../dry-runs/recorder.js';
import type { Guards } from '../guards.js';
import type { Parts } from '../parts.js';
import { readUnits } from '../units-entry.js';
import { infoOfClient } from './client-info.js';
import { LeaderRun, type LeaderRunOwner } from './leader-run.js';
import { Proposal, type ProposedUnit } from './proposal.js';
import { subscriptionsOf } from './subscribers.js';

/** No client sees this: the script runs again. */
const CANCELLED = new Failure('ERR Script was stopped because the log has changed');

export class LeaderRuns implements LeaderRunOwner {
  readonly server: Parts;
  readonly recorder: Recorder;
  readonly bodies: Bodies;
  readonly guards: Guards;
  /** What the consensus thread waits for, and the run for it once the proposals have been decoded. */
  #wanted: RunWanted | undefined;
  #run: LeaderRun | undefined;
  /** Stands for the scripts' clients, which may be on other nodes. */
  #connection: InProcessConnection | undefined;

  constructor(server: Parts, bodies: Bodies, guards: Guards) {
    this.server = server;
    this.recorder = new Recorder(server);
    this.bodies = bodies;
    this.guards = guards;
  }

  get isIdle(): boolean {
    return this.#wanted === undefined;
  }

  async start(wanted: RunWanted): Promise<void> {
    this.#wanted = wanted;
    const reading = runWork(readProposals(wanted));
    const proposals = reading instanceof Promise ? await reading : reading;
    if (this.#wanted !== wanted) return;
    this.server.replication()?.lane.catchUp();
    this.#run = new LeaderRun(this, wanted, proposals);
    this.server.units.submit(this.#run);
  }

  cancel(): void {
    if (this.#run !== undefined) this.#run.isCancelled = true;
    this.#wanted = undefined;
    this.#run = undefined;
  }

  ended(run: LeaderRun): void {
    if (!run.isCancelled) void runWork(this.#answer(run));
  }

  *#answer(run: LeaderRun): Steps<void> {
    const { wanted, proposals, needsApplied } = run;
    const entries: Uint8Array[] = [];
    for (const proposal of proposals) if (proposal.hasResults) entries.push(yield* proposal.encode());
    if (run.isCancelled) return;
    this.#wanted = undefined;
    this.#run = undefined;
    this.server.replication()?.tell({ type: 'run-done', number: wanted.number, entries, needsApplied });
  }

  whileLong(unit: number): () => void {
    const { config, executor, replication } = this.server;
    const since = performance.now();
    const run = this.#run;
    const timer = setInterval(() => {
      const script = executor.long.dryRun;
      const busy = script?.isOverdue === true ? script.busy : '';
      if (run?.isCancelled === false)
        replication()?.tell({ type: 'run-lasts', unit, ms: performance.now() - since, busy });
      else script?.kill(CANCELLED);
    }, config.current.clusterTick);
    return () => clearInterval(timer);
  }

  answersFor({ settings }: ProposedUnit): ScriptHost['ask'] {
    return (command, args, protocol) => {
      const counts = subscriptionsOf(settings.findLast((one) => one?.subscribers !== undefined)?.subscribers ?? []);
      const reply = this.server.scripts.ask(this.#client, command, args, protocol, counts);
      const info = command.name === 'info' ? settings.find((one) => one?.info !== undefined)?.info : undefined;
      return info === undefined ? reply : infoOfClient(reply, info, protocol);
    };
  }

  get #client(): Client {
    // CLIENT KILL may have closed the connection.
    if (this.#connection?.isClosed !== false)
      this.#connection = new InProcessConnection(this.server, { received: () => {}, closed: () => {} }, true);
    return this.#connection.client;
  }
}

function* readProposals({ entries, data }: RunWanted): Steps<Proposal[]> {
  const proposals: Proposal[] = [];
  for (const entry of entries) {
    if (data[entry.start + ENTRY_KIND] !== LOG_SCRIPTS) continue;
    const own = data.subarray(entry.start, entry.end);
    const proposal = new Proposal(entry, own, yield* readUnits(own));
    // The scripts of a run share their limits.
    if (proposals.length !== 0 && !isDeepStrictEqual(proposal.options, proposals[0]?.options)) break;
    proposals.push(proposal);
  }
  return proposals;
}
