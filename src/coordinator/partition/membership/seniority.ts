/**
 * Keeps two clusters from both serving. Nodes that have lost their disks may found a second cluster while the others are
 * down. Nodes therefore tell each other their *origin* (lifecycle/place/origins.ts), and one that meets an older cluster
 * of its own nodes stops serving.
 */
import type { TrackingParts } from '../../../acceptor/clients/tracking/parts.js';
import { type HostPort, hostPortText } from '../../../rings/messages/client-address.js';
import { isCount, isHostPort, isText, listOf, shape } from '../protocol/parse.js';
import type { MembershipParts } from './own-group.js';

/** The request and the reply of GROUP ORIGIN. */
export interface Origin {
  /** '' for a node that is in none. */
  readonly cluster: string;
  /** In Unix milliseconds. 0 if an earlier release has founded it. */
  readonly foundedAt: number;
  /** The node's `join` option, and its client port. */
  readonly join: string;
  readonly address: HostPort;
  /** The cluster's nodes that it knows, each as name=peer address. */
  readonly nodes: readonly string[];
  /** Where it has met an older cluster. */
  readonly older: readonly HostPort[];
}

const NO_ORIGIN: Origin = {
  ...{ cluster: '', foundedAt: 0, join: '', address: { host: '', port: 0 } },
  ...{ nodes: [], older: [] },
};

const isOrigin = shape({
  ...{ cluster: isText, foundedAt: isCount, join: isText, address: isHostPort },
  ...{ nodes: listOf(isText), older: listOf(isHostPort) },
});

export function parseOrigin(json: string): Origin {
  const value: unknown = JSON.parse(json);
  if (!isOrigin(value)) throw new Error('this is no origin of a node');
  return value as Origin;
}

/** An unrelated cluster may have got one of the addresses in `join`. It shares neither that list nor a node. */
export function isOlderTwin(other: Origin, own: Origin): boolean {
  if (other.cluster === '' || other.cluster === own.cluster || other.foundedAt >= own.foundedAt) return false;
  return (own.join !== '' && own.join === other.join) || other.nodes.some((node) => own.nodes.includes(node));
}

const REMEDY =
  "to keep the older, stop all nodes of this one, empty their 'dir', start them, and run 'ringshard cluster recover' in " +
  "the older. To keep this one, empty the older's nodes, or stop them for good and run 'ringshard cluster recover' here";

export class Seniority {
  readonly #parts: MembershipParts & Pick<TrackingParts, 'tracking'>;
  /** Where it has met an older cluster. An address stays while nothing answers there: its node may only be cut off. */
  older: readonly HostPort[] = [];
  /** When this node's cluster was founded, in Unix milliseconds. */
  foundedAt = 0;
  /** Set while the node has a place. */
  describe: (() => Omit<Origin, 'foundedAt' | 'older'>) | undefined;

  constructor(parts: MembershipParts & Pick<TrackingParts, 'tracking'>) {
    this.#parts = parts;
  }

  /** Why this node serves nothing, or ''. */
  get doubt(): string {
    const addresses = this.older.map(hostPortText).join(', ');
    return (
      addresses && `this node serves nothing, because it is in a second cluster beside an older one at ${addresses}`
    );
  }

  get origin(): Origin {
    return { ...NO_ORIGIN, ...this.describe?.(), foundedAt: this.foundedAt, older: this.older };
  }

  /** `address` is where that node is to be asked again. */
  hear(other: Origin, address: HostPort): void {
    const others = this.older.filter((known) => hostPortText(known) !== hostPortText(address));
    const wasOlder = others.length !== this.older.length;
    if (isOlderTwin(other, this.origin) !== wasOlder) this.setOlder(wasOlder ? others : [...others, address]);
  }

  /** Also called with what the node has stored, and with nothing when an operator declares the older cluster gone. */
  setOlder(older: readonly HostPort[]): void {
    const { gate, log, tracking } = this.#parts;
    const isSecond = older.length !== 0;
    this.older = older;
    if (isSecond === gate.isSecond) return;
    gate.set({ isSecond });
    if (!isSecond) {
      log.notice('The older cluster is gone: this node serves again');
      return;
    }
    tracking.invalidateAll();
    log.warning(this.doubt.replace('this', 'This'), { action: REMEDY });
  }
}
