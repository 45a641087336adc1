/**
 * Authentication and authorization: binds connections to users, gives the engine their permissions, and records denials
 * in ACL LOG. A connection without a user belongs to the server, another node or the embedding program, and is unrestricted.
 */

import type { Word } from '../../config/commands/find-keys.js';
import type { Command } from '../../config/commands/table.js';
import { CONN_AUTHENTICATED, CONN_RESTRICTED } from '../../engine/layout/connection.js';
import { Failure } from '../../rings/messages/value.js';
import type { AclContext, AclLog } from '../acl/acl-log.js';
import { type Refusal, refusalInSteps, refusalOf, refusalOfPrefixes, refusalText, sortDenied } from '../acl/check.js';
import { textOf } from '../acl/latin1.js';
import { encodeRights } from '../acl/rights.js';
import type { User } from '../acl/user.js';
import type { Users } from '../acl/users.js';
import type { Connection, Screen } from '../connection/connection.js';
import { FAULTY } from '../connection/special-states.js';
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

/** The authentication method, as shown in ACL LOG. */
export type LoginMethod = 'AUTH' | 'HELLO' | 'memcached' | 'HTTP';

export class Access {
  readonly users: Users;
  readonly log: AclLog;
  /** Serializes commands that change users. */
  readonly changes = new SerialQueue();
  /** Counts the changes of users' rules. */
  version = 0;
  readonly #acceptor: Acceptor;
  readonly #describe: AccessOptions['describe'];
  readonly #watchers: ((user: User, isGone: boolean) => void)[] = [];
  /** Address of each restricted user's permission block in the acceptor's memory; 0 if allocation failed. */
  readonly #rights = new Map<User, number>();

  constructor({ acceptor, users, log, describe }: AccessOptions) {
    this.#acceptor = acceptor;
    this.users = users;
    this.log = log;
    this.#describe = describe;
  }

  /** Calls `watcher` when a user's permissions change or the user is deleted. */
  onChanged(watcher: (user: User, isGone: boolean) => void): void {
    this.#watchers.push(watcher);
  }

  /** Binds a connection to a user. */
  attach(connection: Connection, user: User): void {
    const { records } = this.#acceptor;
    connection.setUser(user);
    records.setFlag(connection, CONN_RESTRICTED, !user.isUnrestricted);
    records.setRights(connection, user.isUnrestricted ? 0 : this.#rightsOf(user));
  }

  setScreen(connection: Connection, screen: Screen | undefined): void {
    connection.setScreen(screen);
    this.#acceptor.records.setFlag(connection, FAULTY, screen !== undefined);
  }

  /** Puts a connection into its initial state, bound to the default user. */
  begin(connection: Connection): void {
    this.attach(connection, this.users.default);
    this.#acceptor.records.setFlag(connection, CONN_AUTHENTICATED, this.users.default.isOpen);
  }

  #rightsOf(user: User): number {
    const known = this.#rights.get(user);
    if (known !== undefined) return known;
    const { exports, bytes } = this.#acceptor.engine;
    const rights = encodeRights(user);
    const address = exports.takeRoom(rights.length) >>> 0;
    if (address !== 0) bytes.set(rights, address);
    this.#rights.set(user, address);
    return address;
  }

  /** Call after the rules of users change. Rebuilds their permission blocks and updates their connections. */
  *changed(users: ReadonlySet<User>): Steps<void> {
    this.version++;
    const blocks = Array.from(users, (user) => this.#rights.get(user) ?? 0);
    for (const user of users) this.#rights.delete(user);
    for (const connection of this.#connections()) {
      yield;
      const { closed, user } = connection;
      if (closed || user === undefined || !users.has(user)) continue;
      this.attach(connection, user);
      // The default user needs no password now, so its connections count as authenticated.
      if (user === this.users.default && user.isOpen)
        this.#acceptor.records.setFlag(connection, CONN_AUTHENTICATED, true);
    }
    for (const block of blocks) if (block !== 0) this.#acceptor.engine.exports.giveRoom(block);
    // The framer may have queued commands by the old rules until now.
    this.version++;
    for (const user of users) for (const watcher of this.#watchers) watcher(user, false);
  }

  /** Frees the permission blocks of deleted users. The caller then closes their connections. */
  *forget(users: ReadonlySet<User>): Steps<void> {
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

  /** Returns a copy, which is safe to iterate across slices. */
  #connections(): readonly Connection[] {
    return this.#acceptor.connections.filter((connection) => connection !== undefined);
  }

  /** Returns the user if the credentials are valid. Otherwise adds an ACL LOG entry, described by `client`. */
  userOf(name: string, password: Uint8Array, way: LoginMethod, client: () => string): User | undefined {
    const user = this.users.get(name);
    if (user?.accepts(password)) return user;
    this.log.add({ reason: 'auth', object: way, username: name, clientInfo: client() });
    return undefined;
  }

  /** Authenticates a connection. Returns false and leaves it unchanged if the credentials are invalid. */
  logIn(connection: Connection, name: string, password: Uint8Array, way: LoginMethod): boolean {
    const user = this.userOf(name, password, way, () => this.#describe(connection));
    if (user === undefined) return false;
    this.attach(connection, user);
    this.#acceptor.records.setFlag(connection, CONN_AUTHENTICATED, true);
    return true;
  }

  /** Authenticates another node of the cluster. Its connection has no user. */
  admitNode(connection: Connection): void {
    connection.setUser(undefined);
    this.#acceptor.records.setFlag(connection, CONN_RESTRICTED, false);
    this.#acceptor.records.setFlag(connection, CONN_AUTHENTICATED, true);
  }

  /**
   * Returns an error, and records it in ACL LOG, if the connection's user may not run the command. `args` excludes the
   * command name. Other protocols pass the equivalent command: an HTTP publish passes `publish` and the channel.
   */
  refusal(connection: Connection, command: Command, args: readonly Word[]): Failure | undefined {
    const { user } = connection;
    return user && this.refusalTo(user, command, args, () => this.#describe(connection), connection.queue && 'multi');
  }

  /** Like `refusal`, for a user without a connection. */
  refusalTo(
    user: User,
    command: Command,
    args: readonly Word[],
    client: () => string,
    context?: AclContext,
  ): Failure | undefined {
    if (user.isUnrestricted) return undefined;
    const refusal = refusalOf(user, command, args);
    return refusal === undefined ? undefined : this.#refuse(user, command, refusal, client, context);
  }

  /** Like `refusal`, for any number of arguments. The caller must drop the request if the connection has closed. */
  *refusalInSteps(connection: Connection, command: Command, args: readonly Word[]): Steps<Failure | undefined> {
    const { user } = connection;
    if (user === undefined) return undefined;
    const refusal = yield* refusalInSteps(user, command, args);
    if (refusal === undefined || connection.closed) return undefined;
    return this.#refuse(user, command, refusal, () => this.#describe(connection));
  }

  /** The error unless the user has `access` (engine/layout/rights.ts) to all keys under the prefixes of an index. */
  prefixRefusal(
    connection: Connection,
    command: Command,
    prefixes: readonly string[],
    access: number,
    context?: AclContext,
  ): Failure | undefined {
    const { user } = connection;
    if (user === undefined) return undefined;
    const refusal = refusalOfPrefixes(user, command, prefixes, access);
    if (refusal === undefined) return undefined;
    const client = (): string => (connection.closed ? '' : this.#describe(connection));
    return this.#refuse(user, command, refusal, client, context);
  }

  #refuse(user: User, command: Command, refusal: Refusal, client: () => string, context?: AclContext): Failure {
    const off = this.users.disabledName(command);
    if (off !== undefined) return new Failure(`ERR unknown command '${off}': it is off (rename-command)`);
    this.log.add({ ...refusal, context, username: user.name, clientInfo: client() });
    if (refusal.option !== undefined) return new Failure(sortDenied(refusal.option));
    return new Failure(`NOPERM ${textOf(refusalText(user, refusal, false))}`);
  }

  noteDenial(connection: Connection, username: string, { reason, object }: Refusal, context: AclContext): void {
    const clientInfo = connection.closed ? '' : this.#describe(connection);
    this.log.add({ reason, object, context, username, clientInfo });
  }
}
