/**
 * `cluster-cross-slot`: whose requests are split, and the advice for those that are not.
 *
 * A script's keys are known only as it runs. So where it may be split, it first runs *confined* to one slot. A call that
 * reaches further rolls it back, with an error that the client's node acts on (transactions/eval/split.ts).
 */
import type { Client } from '../../../acceptor/clients/client.js';
import type { Environment } from '../../../acceptor/environment.js';
import type { RequestParts } from '../../../acceptor/internal/parts.js';
import type { SchedulingParts } from '../../../acceptor/scheduling/parts.js';
import { CONN_CLUSTERED } from '../../../engine/layout/connection.js';
import type { Failure } from '../../../rings/messages/value.js';
import { CROSS_SLOT } from './refusals.js';
import type { RouteTable } from './route-table.js';

type Parts = Environment & RequestParts & SchedulingParts;

const ADVICE =
  "set 'cluster-cross-slot split' on all nodes, if transactions and scripts over several slots need only be isolated, and not atomic";

export class CrossSlot {
  readonly #server: Parts;
  readonly #table: RouteTable;
  /** For INFO: the CROSSSLOT errors of plain clients, and what has been split. */
  refusals = 0;
  splitUnits = 0;

  constructor(server: Parts, table: RouteTable) {
    this.#server = server;
    this.#table = table;
  }

  /**
   * The option's value for a plain client, or for a link with the requests of one. Undefined where it does not matter.
   */
  modeOf({ connection, debugMode }: Client): 'refuse' | 'split' | undefined {
    const { config, acceptor } = this.#server;
    if (!this.#table.isDivided || debugMode !== undefined) return undefined;
    return (acceptor.records.flags(connection) & CONN_CLUSTERED) === 0 ? config.current.clusterCrossSlot : undefined;
  }

  /** Only a client's own node splits. */
  splits(client: Client): boolean {
    return this.modeOf(client) === 'split' && !client.isLink;
  }

  /** Under `refuse`, the manual promises that a forwarded script or writing transaction waits for plain commands. */
  mayOverlap(client: Client): boolean {
    const { hops, forwarded } = client.connection;
    return hops === 0 && (forwarded.count === 0 || !forwarded.beganPlain || this.splits(client));
  }

  /** Returns CROSSSLOT, and counts it. */
  refuse(client: Client): Failure {
    const mode = client.isLink ? undefined : this.modeOf(client);
    if (mode === undefined || this.refusals++ !== 0) return CROSS_SLOT;
    this.#server.log.warning('A plain client has got CROSSSLOT, which some libraries do not report', {
      address: client.address,
      action: `give the keys one hash tag, or ${ADVICE}`,
    });
    return CROSS_SLOT;
  }
}
