/** The target's side of a move. Any node of the group can serve it. */
import type { ClusterMap } from './map.js';
import type { GroupLog, Target } from './ports.js';
import type { GroupReport } from './report.js';
import type { GroupState, Incoming, MoveId, Outgoing } from './state.js';

export interface ImporterPorts {
  readonly log: GroupLog;
  readonly load: Target['load'];
  /** Empties the bins of the import with this token. */
  readonly purge: (bins: readonly number[], token: number) => Promise<void>;
}

export class Importer implements Target {
  readonly #ports: ImporterPorts;
  readonly load: Target['load'];

  constructor(ports: ImporterPorts) {
    this.#ports = ports;
    this.load = ports.load;
  }

  async begin({ from, number, bins, epoch }: MoveId & Pick<Outgoing, 'bins' | 'epoch'>): Promise<number> {
    const { log, purge } = this.#ports;
    await log.propose({ type: 'import', from, number, bins, epoch });
    const incoming = log.state?.incoming;
    if (incoming?.from !== from || incoming.number !== number) throw new Error('the move was refused');
    // An earlier owner or a failed move may have left keys.
    await purge(bins, incoming.token);
    return incoming.token;
  }

  async decide({ from, number }: MoveId, accepts: boolean): Promise<ClusterMap> {
    const { log } = this.#ports;
    await log.propose({ type: accepts ? 'accept' : 'refuse', from, number });
    return (log.state as GroupState).map;
  }
}

/** Whether the source's report shows that it has given up the move. */
export function isAbandoned({ number }: Incoming, source: Pick<GroupReport, 'exports' | 'isExporting'>): boolean {
  return source.exports > number || (source.exports === number && !source.isExporting);
}
