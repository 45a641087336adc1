/**
 * Who is who, and what they may do: connections and their users, what the engine is told of them, what is refused and
 * noted. A connection without a user may do everything: it is the server's own, or of the program that it runs in.
 */
import type { Word } from '../../commands/command-keys.js';
import type { Command } from '../../commands/table.js';
import { CONN_AUTHENTICATED, CONN_RESTRICTED } from '../../engine/layout/connection.js';
import { Failure } from '../../message/value.js';
import type { AclLog } from '../acl/acl-log.js';
import { type Refusal, refusalOf, refusalText } from '../acl/check.js';
import { textOf } from '../acl/latin1.js';
import { encodeRights } from '../acl/rights.js';
import type { User } from '../acl/user.js';
import type { Users } from '../acl/users.js';
import type { Connection } from '../connection/connection.js';
import { SerialQueue } from '../scheduling/serial-queue.js';
import type { Steps } from '../scheduling/slices.js';
import type { Acceptor } from '../turn/acceptor.js';

export interface AccessOptions {
  readonly acceptor: Acceptor;
  readonly users: Users;
  readonly log: AclLog;
  /** A line of CLIENT LIST. */
  readonly describe: (connection: Connection) => string;
}

/** How clients say who they are; ACL LOG tells it. */
export type LoginWay = 'AUTH' | 'HELLO' | 'memcached' | 'HTTP';

/** Users of which it is only asked who is among them. */
export interface SomeUsers extends Iterable<User> {
  readonly size: number;
  readonly has: (user: User) => boolean;
}

export class Access {
  readonly users: Users;
  readonly log: AclLog;
  /** Commands that change users. */
  readonly changes = new SerialQueue();
  readonly #acceptor: Acceptor;
  readonly #describe: AccessOptions['describe'];
  readonly #watchers: ((user: User, isGone: boolean) => void)[] = [];
  /** Blocks in the acceptor's memory with what restricted users may do; 0 where there was no room for one. */
  readonly #rights = new Map<User, number>();

  constructor({ acceptor, users, log, describe }: AccessOptions) {
    this.#acceptor = acceptor;
    this.users = users;
    this.log = log;
    this.#describe = describe;
  }

  /** Calls `watcher` when a user's rights have changed, or the user is no more. */
  onChanged(watcher: (user: User, isGone: boolean) => void): void {
    this.#watchers.push(watcher);
  }

  /** Makes a connection a user's. */
  attach(connection: Connection, user: User): void {
    connection.user = user;
    const { records } = this.#acceptor;
    const isRestricted = !user.isUnrestricted;
    records.setFlag(connection, CONN_RESTRICTED, isRestricted);
    records.setRights(connection, isRestricted ? this.#rightsOf(user) : 0);
  }

  /** A connection is the default user's, as a new one is. */
  begin(connection: Connection): void {
    this.attach(connection, this.users.default);
    this.#acceptor.records.setFlag(connection, CONN_AUTHENTICATED, this.users.default.isOpen);
  }

  #rightsOf(user: User): number {
    const known = this.#rights.get(user);
    if (known !== undefined) return known;
    const { exports, bytes } = this.#acceptor.engine;
    const rights = encodeRights(user);
    const room = exports.takeRoom(rights.length) >>> 0;
    if (room !== 0) bytes.set(rights, room);
    this.#rights.set(user, room);
    return room;
  }

  /** A user's rights have changed: the engine forgets what it was told, and is told anew. */
  *changed(user: User): Steps<void> {
    const block = this.#rights.get(user) ?? 0;
    this.#rights.delete(user);
    const opens = user === this.users.default && user.isOpen;
    for (const connection of this.#connections()) {
      yield;
      if (connection.closed || connection.user !== user) continue;
      this.attach(connection, user);
      // Whoever waits to be let in is in.
      if (opens) this.#acceptor.records.setFlag(connection, CONN_AUTHENTICATED, true);
    }
    if (block !== 0) this.#acceptor.engine.exports.giveRoom(block);
    for (const watcher of this.#watchers) watcher(user, false);
  }

  /** Users are no more; their connections are about to end. */
  *forget(users: SomeUsers): Steps<void> {
    for (const connection of this.#connections()) {
      const { closed, user } = connection;
      if (!closed && user !== undefined && users.has(user)) this.#acceptor.records.setRights(connection, 0);
      yield;
    }
    for (const user of users) {
      const block = this.#rights.get(user) ?? 0;
      this.#rights.delete(user);
      if (block !== 0) this.#acceptor.engine.exports.giveRoom(block);
      for (const watcher of this.#watchers) watcher(user, true);
      yield;
    }
  }

  /** Those that there are now. */
  #connections(): readonly Connection[] {
    return this.#acceptor.connections.filter((connection) => connection !== undefined);
  }

  /** The user, if name and password are right; whoever can't be let in is noted. `client` describes who has asked. */
  userOf(name: string, password: Uint8Array, way: LoginWay, client: () => string): User | undefined {
    const user = this.users.get(name);
    if (user?.accepts(password)) return user;
    this.log.add({ reason: 'auth', object: way, username: name, clientInfo: client() });
    return undefined;
  }

  /** Lets a client in; false if name and password are not right: then all stays as it was. */
  logIn(connection: Connection, name: string, password: Uint8Array, way: LoginWay): boolean {
    const user = this.userOf(name, password, way, () => this.#describe(connection));
    if (user === undefined) return false;
    this.attach(connection, user);
    this.#acceptor.records.setFlag(connection, CONN_AUTHENTICATED, true);
    return true;
  }

  /**
   * Why a connection's user may not run a command with these arguments (the name is none of them); it has been noted. The
   * same for requests that never were commands, such as publishing over HTTP: `publish` and the channel say all.
   */
  refusal(connection: Connection, command: Command, args: readonly Word[]): Failure | undefined {
    const { user } = connection;
    return user === undefined ? undefined : this.refusalTo(user, command, args, () => this.#describe(connection));
  }

  /** The same for a user who has no connection of its own. */
  refusalTo(user: User, command: Command, args: readonly Word[], client: () => string): Failure | undefined {
    if (user.isUnrestricted) return undefined;
    const refusal = refusalOf(user, command, args);
    if (refusal === undefined) return undefined;
    const off = this.users.commandOff(command);
    if (off !== undefined) return new Failure(`ERR unknown command '${off}': it is off (rename-command)`);
    this.#note(user, refusal, client());
    return new Failure(`NOPERM ${textOf(refusalText(user, refusal, false))}`);
  }

  #note(user: User, refusal: Refusal, clientInfo: string): void {
    this.log.add({ ...refusal, username: user.name, clientInfo });
  }
}
