/**
 * Fetches the key events of each other group, and publishes them to this node's plain
 * subscribers. Every member of a group has all its events. A feed stays with one member for as long as that answers,
 * because a change would lose some events or repeat them. After one, the subscribers are closed.
 *
 * Next: event-queues.ts on that member.
 */
import { setTimeout as after } from 'node:timers/promises';
import type { KeyspaceNotifications } from '../../../acceptor/pubsub/key-events/notifications.js';
import type { PubSub } from '../../../acceptor/pubsub/registry.js';
import type { Groups } from '../groups.js';
import type { Link } from '../links/link.js';
import { type GroupId, liveGroups } from '../protocol/map.js';
import { POLL_MS, unpackEvents } from './event-queues.js';

const RETRY_MS = 100;
const CHANNEL_STARTS = ['__key', '__subkey'];

type Parts = { readonly notifications: KeyspaceNotifications; readonly pubsub: PubSub };

export class EventFeeds {
  readonly #parts: Parts;
  readonly #groups: Groups;
  readonly #running = new Set<GroupId>();
  #isClosed = false;

  constructor(parts: Parts, groups: Groups) {
    this.#parts = parts;
    this.#groups = groups;
  }

  get #otherGroups(): GroupId[] {
    const { map, state } = this.#groups;
    return map === undefined ? [] : liveGroups(map).flatMap(({ id }) => (id === state?.id ? [] : id));
  }

  get #isOn(): boolean {
    return this.#parts.notifications.classes !== 0 && !this.#isClosed;
  }

  /** Starts the feeds that are missing. Not for a guest, which has no subscribers. */
  readonly review = (): void => {
    if (this.#isOn) for (const group of this.#otherGroups) if (!this.#running.has(group)) void this.#feed(group);
  };

  async #feed(group: GroupId): Promise<void> {
    const { notifications, pubsub } = this.#parts;
    const { links } = this.#groups;
    const options = { purpose: `events ${group}`, isPatient: true, wantsBytes: true };
    const timeoutMs = POLL_MS + links.times.answerMs;
    let link: Link | undefined;
    let isFlowing = false;
    let hasFailed = false;
    this.#running.add(group);
    // A group that has retired may still have events.
    while (this.#isOn && group !== this.#groups.state?.id && (isFlowing || this.#otherGroups.includes(group))) {
      const words = ['GROUP', 'EVENTS', group, notifications.classes];
      try {
        let batch: unknown;
        if (link === undefined) [batch, link] = await links.converse(group, words, { ...options, timeoutMs });
        else batch = await link.call(words, { ...options, timeoutMs });
        // Those who have subscribed since the failure have missed what came before this link.
        if (hasFailed) this.#closeSubscribers();
        hasFailed = false;
        isFlowing = (batch as Buffer).length !== 0;
        for (const note of unpackEvents(batch as Buffer)) notifications.publish(note, pubsub.plainClients);
      } catch {
        if (link !== undefined) this.#closeSubscribers();
        hasFailed = true;
        link?.close();
        link = undefined;
        isFlowing = false;
        await after(RETRY_MS, undefined, { ref: false });
      }
    }
    link?.close();
    this.#running.delete(group);
  }

  #closeSubscribers(): void {
    if (this.#isOn) for (const start of CHANNEL_STARTS) this.#parts.pubsub.closeSubscribers(start, false, true);
  }

  close(): void {
    this.#isClosed = true;
  }
}
