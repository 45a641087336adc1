/**
 * Connects both sides of dry runs (own-window.ts, windows.ts) to the acceptor, to each other and to the peers.
 *
 * Next: own-window.ts for the acceptor's messages, which arrive through consensus/main-messages.ts.
 */
import type { FromConsensus, WindowAction } from '../../rings/messages/consensus.js';
import { baseOf, isWrites } from '../../rings/messages/writes-entry.js';
import type { ControlValue } from '../peers/control.js';
import type { NodeId } from '../raft/entry.js';
import type { Transport } from '../transport.js';
import { OwnWindow } from './own-window.js';
import { type WindowRequest, Windows, type WindowsParts } from './windows.js';

/** Kind of the control frames about windows. */
export const WINDOW = 'window';

export interface DryRunsParts extends Omit<WindowsParts, 'grant'> {
  readonly transport: Transport;
  readonly post: (message: FromConsensus) => void;
  readonly monotonic: () => number;
  /** Whether this node's log can be written. */
  readonly mayAppend: () => boolean;
  /** The error for an entry of this size, if it must not be proposed. */
  readonly refusal: (bytes: number) => string | undefined;
}

export class DryRuns {
  readonly #id: NodeId;
  readonly #parts: DryRunsParts;
  readonly windows: Windows;
  readonly own: OwnWindow;

  constructor(settings: { readonly id: NodeId; readonly tickMs: number }, parts: DryRunsParts) {
    const { post, transport } = parts;
    this.#id = settings.id;
    this.#parts = parts;
    this.windows = new Windows(settings, { ...parts, grant: (to, base) => this.#tell(to, 'grant', base) });
    this.own = new OwnWindow({
      post,
      offer: (leader, data) => (leader === this.#id ? this.#offer(leader, data) : transport.forward(leader, [data])),
      request: (leader, request, base) => this.#tell(leader, request, base),
    });
  }

  get isIdle(): boolean {
    return this.own.isIdle && this.windows.isIdle;
  }

  /** A message from the acceptor. */
  take(message: WindowAction): void {
    const { post, monotonic, refusal } = this.#parts;
    const error = message.action === 'propose' ? refusal(message.data.length) : undefined;
    if (message.action === 'propose' && error !== undefined) {
      post({ type: 'window', news: 'failed', base: baseOf(message.data), error });
      this.own.take({ type: 'window', action: 'release' }, monotonic());
    } else {
      this.own.take(message, monotonic());
    }
  }

  /** Takes a follower's entry of writes, and its other entries during a window. Returns false for the rest. */
  takeForwarded(from: NodeId, data: readonly Uint8Array[]): boolean {
    const [first] = data;
    if (first === undefined || !isWrites(first)) return this.windows.hold(from, data);
    this.#offer(from, first);
    return true;
  }

  takeControl(from: NodeId, { request, base }: ControlValue): void {
    if (typeof base !== 'number') return;
    if (request === 'grant') this.own.grant(base);
    else if (request === 'ask' || request === 'renew' || request === 'release')
      this.windows.request(from, request, base, this.#parts.monotonic());
  }

  #offer(from: NodeId, data: Uint8Array): boolean {
    return this.#parts.mayAppend() && this.windows.offer(from, data);
  }

  #tell(to: NodeId, request: WindowRequest | 'grant', base: number): boolean {
    const value = { kind: WINDOW, request, base };
    if (to !== this.#id) return this.#parts.transport.control(to, value);
    this.takeControl(to, value);
    return true;
  }
}
