/**
 * The main thread's side of the leaderless database (docs/guide/leaderless.md). Its keys are registers on the consensus
 * thread, to which this file posts requests. Without a log there is no such thread, and the shards keep the keys.
 */

import type { Environment } from '../../acceptor/environment.js';
import type { RequestParts } from '../../acceptor/internal/parts.js';
import { LOADING } from '../../acceptor/scheduling/gate.js';
import { hasLog } from '../../config/index.js';
import { NO_DATABASE } from '../../config/options/leaderless.js';
import type {
  RegisterReplies,
  RegisterRequest,
  RegisterRequests,
  RegistersAllowed,
} from '../../rings/messages/registers.js';
import type { Groups } from '../partition/groups.js';
import { staysOneGroup } from '../partition/protocol/map.js';

export interface LeaderlessParts {
  readonly leaderless: Leaderless;
}

/** A request before it has a number. */
export type RegisterCall = Omit<RegisterRequest, 'number'>;
/** Gets the reply, in RESP with one byte per character. */
export type OnReply = (reply: string) => void;

type Post = (message: RegisterRequests | RegistersAllowed) => void;
type Parts = Environment & RequestParts & { readonly groups: Pick<Groups, 'map'> };

const ENDED = '-UNKNOWNOUTCOME this node has left its group: the command may or may not take effect\r\n';

export class Leaderless {
  /** Undefined without the option. */
  readonly database: number | undefined;
  /** Also true while the node has no consensus thread, because it looks for its group: no key may go to the shards. */
  readonly hasRegisters: boolean;
  readonly #server: Parts;
  #post: Post | undefined;
  #refusal = (): string | undefined => undefined;
  readonly #waiting = new Map<number, OnReply>();
  /** This turn's requests. */
  #unsent: RegisterRequest[] = [];
  #nextNumber = 1;
  /** Why the registers are not allowed, or '' if they are. Undefined until the consensus thread has been told. */
  #obstacle: string | undefined;

  constructor(server: Parts) {
    const { leaderlessDatabase } = server.config.current;
    this.#server = server;
    this.database = leaderlessDatabase === NO_DATABASE ? undefined : leaderlessDatabase;
    this.hasRegisters = this.database !== undefined && hasLog(server.config.current);
    if (this.database !== undefined) server.acceptor.records.useLeaderless(this.database);
  }

  /** Why this node's cluster can have no leaderless database, if the node has the option. */
  get misfit(): string | undefined {
    const { map } = this.#server.groups;
    if (this.database === undefined || map === undefined || staysOneGroup(map)) return undefined;
    return `leaderless-database needs replicas all, but this cluster was founded with replicas ${map.replicas}. Start without it`;
  }

  /** Connects the consensus thread. `refusal` has an error while that is stuck. */
  attach(post: Post, refusal = this.#refusal): void {
    this.#refusal = refusal;
    this.#post = post;
  }

  /** Call when that thread has ended, and so answers nothing more. The next one must be allowed anew. */
  detach(): void {
    this.#post = undefined;
    this.#obstacle = undefined;
    this.#unsent = [];
    const numbers = [...this.#waiting.keys()];
    this.take({ numbers, replies: numbers.map(() => ENDED) });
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
    const error = this.#post === undefined ? LOADING : this.#refusal();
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

  /**
   * Allows the registers while they would hide no key. A node that lacks the option can write one at any time before
   * they begin. Call periodically while the shards have their data.
   */
  review(): void {
    if (this.#post === undefined) return;
    const obstacle = this.#findObstacle(this.database as number);
    if (obstacle === this.#obstacle) return;
    this.#obstacle = obstacle;
    if (obstacle !== '') this.#server.log.warning(`The leaderless database can't be used: ${obstacle}`);
    this.#post({ type: 'registers-allowed', isAllowed: obstacle === '' });
  }

  #findObstacle(database: number): string {
    if (this.misfit !== undefined) return this.misfit;
    if (this.#server.ports.every(({ engine }) => engine.exports.keysIn(database) === 0)) return '';
    return (
      `database ${database} has ordinary keys. Choose another number, or restart without leaderless-database ` +
      'and move or delete them first'
    );
  }
}
