/**
 * Keeps two clusters from both serving. Nodes that have lost their disks may found a second cluster while the others are
 * down. Nodes therefore tell each other their *origin* (lifecycle/place/origins.ts), and one that meets an older cluster
 * of its own nodes stops serving.
 */
import type { TrackingParts } from '../../../acceptor/clients/tracking/parts.js';
import { majorityOf } from '../../../base/majority.js';
import { type HostPort, hostPortText } from '../../../rings/messages/client-address.js';
import { isCount, isHostPort, isText, listOf, optional, shape } from '../protocol/parse.js';
import type { MembershipParts } from './own-group.js';

/** The request and the reply of GROUP ORIGIN. */
export interface Origin {
  /** '' for a node that is in none. */
  readonly cluster: string;
  /** In Unix milliseconds. 0 if an earlier release has founded it. */
  readonly foundedAt: number;
  /** Always ''. Release 0.5.0 needs the field. */
  readonly join: string;
  /** The node's name, its `cluster-name`, and the addresses that its `join` leads to. A node that is in no cluster has none. */
  readonly name?: string;
  readonly clusterName?: string;
  readonly listed?: readonly string[];
  /** The node's client port. */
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
  ...{ nodes: listOf(isText), older: listOf(isHostPort), listed: optional(listOf(isText)) },
});

export function parseOrigin(json: string): Origin {
  const value: unknown = JSON.parse(json);
  if (!isOrigin(value)) throw new Error('this is no origin of a node');
  return value as Origin;
}

/**
 * A node of an unrelated cluster may have got an address of this one, even under the same name, and relative names give both
 * the same `join`. But their lists lead to different nodes. One with another secret does not get this far.
 */
export function isOlderTwin(other: Origin, own: Origin): boolean {
  if (other.cluster === '' || other.cluster === own.cluster || other.foundedAt >= own.foundedAt) return false;
  if ((other.clusterName ?? own.clusterName) !== own.clusterName) return false;
  const { listed = [] } = own;
  const hasSameList = listed.filter((address) => other.listed?.includes(address)).length >= majorityOf(listed.length);
  return hasSameList || other.nodes.some((node) => own.nodes.includes(node) && !node.startsWith(`${other.name}=`));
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
  describe: (() => Omit<Origin, 'foundedAt' | 'older' | 'join'>) | undefined;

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

  /** `address` is where that node is to be asked again. It has no origin if it has another secret. */
  hear(other: Origin | undefined, address: HostPort): void {
    const others = this.older.filter((known) => hostPortText(known) !== hostPortText(address));
    const wasOlder = others.length !== this.older.length;
    if (isOlderTwin(other ?? NO_ORIGIN, this.origin) !== wasOlder)
      this.setOlder(wasOlder ? others : [...others, address]);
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
