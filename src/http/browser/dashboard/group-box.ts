/** A group of nodes as a box, for both kinds of cluster. */
import { classed, make, muted } from '../dom.js';
import { flagged, tinted } from './elements.js';
import { scaled, WRITE } from './numbers.js';

/** What the documents of a Raft group, a partitioned cluster and Paxos say of a node. */
interface ShownNode {
  readonly name: string;
  readonly role: string;
  readonly isConnected: boolean;
  readonly lag: number | null;
  readonly clientAddress?: string;
  readonly isGuest?: boolean;
  readonly isStalled?: boolean;
  readonly isDraining?: boolean;
  readonly isNominee?: boolean;
  readonly image?: { readonly sent: number; readonly size: number } | null;
}

interface ShownGroup {
  readonly tint: string;
  readonly title: string;
  readonly facts: readonly HTMLElement[];
  readonly nodes: readonly ShownNode[];
}

/** `self` is the name of the node that serves the page. */
export function groupBox({ tint, title, facts, nodes }: ShownGroup, self: string | undefined): HTMLElement {
  const box = tinted('li', '', tint);
  const list = classed('nodes', make('ul', ...nodes.map((node) => nodeBox(node, self))));
  box.append(make('div', make('h4', title), ...facts), list);
  return box;
}

function nodeBox(node: ShownNode, self: string | undefined): HTMLElement {
  const { name, role, isConnected, isStalled = false } = node;
  const state = [
    role,
    node.isGuest && 'guest',
    node.isNominee && 'catching up',
    node.isDraining && 'draining',
    isStalled && 'stalled',
    !isConnected && 'unreachable',
  ];
  const box = make(
    'li',
    make('b', name),
    name === self ? ' (this one)' : '',
    flagged(make('p', state.filter(Boolean).join(', ')), !isConnected || isStalled),
    ...[node.clientAddress, progressText(node)].flatMap((text) => (text ? [muted('p', text)] : [])),
  );
  return classed(isConnected ? role : 'lost', box);
}

function progressText({ image, role, lag, isConnected }: ShownNode): string {
  if (image) return `receives a snapshot: ${WRITE.share(image.sent / Math.max(1, image.size))}`;
  if (role === 'leader' || lag === null) return '';
  if (lag > 0) return `${scaled(lag)} behind in the log`;
  return isConnected ? 'up to date' : '';
}
