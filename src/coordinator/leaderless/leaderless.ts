/**
 * The main thread's side of the leaderless database (docs/guide/leaderless.md). Its keys are registers on the consensus
 * thread, to which this file posts requests. Without a log there is no such thread, and the shards keep the keys.
 */

import type { Environment } from '../../acceptor/environment.js';
import type { RequestParts } from '../../acceptor/internal/parts.js';
import { NO_DATABASE } from '../../config/options/leaderless.js';
import type {
  RegisterReplies,
  RegisterRequest,
  RegisterRequests,
  RegistersAllowed,
} from '../../rings/messages/registers.js';
import type { Groups } from '../partition/groups.js';

export interface LeaderlessParts {
  readonly leaderless: Leaderless;
}

/** A request before it has a number. */
export type RegisterCall = Omit<RegisterRequest, 'number'>;
/** Gets the reply, in RESP with one byte per character. */
export type OnReply = (reply: string) => void;

type Post = (message: RegisterRequests | RegistersAllowed) => void;
type Parts = Environment & RequestParts & { readonly groups: Pick<Groups, 'isPartitioned'> };

export const NOT_PARTITIONED = 'a partitioned cluster has no leaderless database';

export class Leaderless {
  /** Undefined without the option. */
  readonly database: number | undefined;
  readonly #server: Parts;
  #post: Post | undefined;
  #refusal = (): string | undefined => undefined;
  readonly #waiting = new Map<number, OnReply>();
  /** This turn's requests. */
  #unsent: RegisterRequest[] = [];
  #nextNumber = 1;
  #isAllowed = false;
  /** The last reported reason not to allow the registers. */
  #obstacle = '';

  constructor(server: Parts) {
    const { leaderlessDatabase } = server.config.current;
    this.#server = server;
    this.database = leaderlessDatabase === NO_DATABASE ? undefined : leaderlessDatabase;
    if (this.database !== undefined) server.acceptor.records.useLeaderless(this.database);
  }

  get hasRegisters(): boolean {
    return this.#post !== undefined;
  }

  /** Connects the consensus thread, before any client is served. `refusal` has an error while that is stuck. */
  attach(post: Post, refusal = this.#refusal): void {
    this.#refusal = refusal;
    this.#post = post;
  }

  submit({ key, args, protocol, isRead, rules, flags }: RegisterCall, onReply: OnReply): void {
    const number = this.#nextNumber++;
    this.#waiting.set(number, onReply);
    if (this.#unsent.push({ number, key, args, protocol, isRead, rules, flags }) === 1) setImmediate(this.#send);
  }

  /** Like `submit`, for callers that wait. */
  ask(call: RegisterCall): Promise<string> {
    return new Promise((resolve) => this.submit(call, resolve));
  }

  readonly #send = (): void => {
    const requests = this.#unsent;
    this.#unsent = [];
    const error = this.#refusal();
    if (error === undefined) this.#post?.({ type: 'register-requests', requests });
    else this.take({ numbers: requests.map(({ number }) => number), replies: requests.map(() => `-${error}\r\n`) });
  };

  take({ numbers, replies }: Omit<RegisterReplies, 'type'>): void {
    for (let i = 0; i < numbers.length; i++) {
      const number = numbers[i] as number;
      const onReply = this.#waiting.get(number);
      this.#waiting.delete(number);
      onReply?.(replies[i] as string);
    }
  }

  /** Allows the registers once they would hide no key. Call periodically while the shards have their data. */
  review(): void {
    if (this.#post === undefined || this.#isAllowed) return;
    const obstacle = this.#findObstacle(this.database as number);
    if (obstacle !== '' && obstacle !== this.#obstacle)
      this.#server.log.warning(`The leaderless database can't be used: ${obstacle}`);
    this.#obstacle = obstacle;
    this.#isAllowed = obstacle === '';
    if (this.#isAllowed) this.#post({ type: 'registers-allowed' });
  }

  #findObstacle(database: number): string {
    const { groups, ports } = this.#server;
    if (groups.isPartitioned) return `${NOT_PARTITIONED}. Restart without leaderless-database`;
    if (ports.every(({ engine }) => engine.exports.keysIn(database) === 0)) return '';
    return (
      `database ${database} has ordinary keys. Choose another number, or restart without leaderless-database ` +
      'and move or delete them first'
    );
  }
}
