/**
 * The registry of ACL users. New connections start as the default user, which always exists and is always the same
 * object.
 */
import { readFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { absentTopic } from '../../config/commands/absent.js';
import { type Command, commandByFullName } from '../../config/commands/table.js';
import { type LiveConfig, plainBytes, quoteIfNeeded, resolveOptionPath, systemErrorText } from '../../config/index.js';
import { atOnce, type Slices, type Steps, type Waiting } from '../scheduling/slices.js';
import { parseAclFile } from './acl-file.js';
import { latin1Of, textOf } from './latin1.js';
import { applyRules } from './rules.js';
import { hasSpaces } from './selector.js';
import { DEFAULT_USER, type RuleDefaults, User } from './user.js';
import { UserTable } from './user-table.js';

const OPEN_RULES = ['+@all', '~*', '&*', 'on', 'nopass'];

/** Such names would break line-based formats. */
const BAD_NAME = "Usernames can't contain spaces or null characters";

const IGNORED_PASSWORD =
  "requirepass is set, but the rules of the user 'default' do not have that password: make them agree, or remove one";

/** The users in use that an ACL file has deleted or changed. */
export interface Replaced {
  readonly gone: ReadonlySet<User>;
  readonly changed: ReadonlySet<User>;
}

export class Users {
  readonly #config: LiveConfig;
  #users = new UserTable();
  readonly default: User;
  /** Commands disabled by `rename-command`. */
  readonly #disabled: readonly Command[];

  /** Throws a one-line `Error` if the configured rules are invalid. */
  constructor(config: LiveConfig) {
    this.#config = config;
    this.#disabled = config.current.renameCommand.flatMap(([name = '']) => commandToTurnOff(name));
    this.default = this.#configuredDefault();
    this.#users.set(this.default);
    const { aclfile, user: lines } = config.current;
    if (aclfile === '') this.#loadLines(lines);
    else this.#loadFile();
  }

  get size(): number {
    return this.#users.size;
  }

  /** Sorted by name, for reading only. */
  get all(): Iterable<User> {
    return this.#users.inOrder();
  }

  get(name: string): User | undefined {
    return this.#users.get(name);
  }

  get #defaults(): RuleDefaults {
    return { allChannels: this.#config.current.aclPubsubDefault === 'allchannels', off: this.#disabled };
  }

  /** If `rename-command` prevents this command from running, returns the name of the disabled command. */
  disabledName({ name, needs = name }: Command): string | undefined {
    return this.#disabled.find((off) => needs === off.name || needs.startsWith(`${off.name}|`))?.name;
  }

  /** Creates the default user in its initial state: all permissions, no password. */
  #openUser(): User {
    const user = new User(DEFAULT_USER, this.#defaults);
    for (const rule of OPEN_RULES) user.apply(rule, this.#defaults);
    return user;
  }

  #configuredDefault(): User {
    const user = this.#openUser();
    this.setDefaultPassword(this.#config.current.requirepass, user);
    return user;
  }

  /** Applies `requirepass`. With an empty string, any password is accepted. */
  setDefaultPassword(password: string, user: User = this.default): void {
    user.apply('resetpass', this.#defaults);
    user.apply(password === '' ? 'nopass' : `>${latin1Of(password)}`, this.#defaults);
  }

  /** Applies rules to a copy of the user, or to a new one. Returns that draft or an error message. */
  *draft(name: string, rules: readonly string[]): Steps<User | string> {
    if (hasSpaces(name)) return BAD_NAME;
    const draft = this.#users.get(name)?.copy() ?? new User(name, this.#defaults);
    return (yield* applyRules(draft, rules, this.#defaults)) ?? draft;
  }

  /** Commits a draft. An existing user is updated in place, so references to it stay valid. */
  put(draft: User): User {
    const known = this.#users.get(draft.name);
    if (known === undefined) {
      this.#users.set(draft);
      return draft;
    }
    known.copyFrom(draft);
    return known;
  }

  /** Returns the user if it may be in use. */
  delete(name: string): User | undefined {
    return this.#users.delete(name);
  }

  /** The ACL file's resolved path. */
  get path(): string {
    return resolveOptionPath(this.#config.current, this.#config.current.aclfile);
  }

  /** Returns the users in the ACL file, or all of its errors as one line. */
  async readFile(slices: Slices, waiting: Waiting): Promise<UserTable | string> {
    let bytes: Buffer;
    try {
      bytes = plainBytes(await readFile(this.path));
    } catch (error) {
      return this.#unreadable(error);
    }
    return slices.run(this.#parse(bytes), waiting);
  }

  #parse(bytes: Buffer): Steps<UserTable | string> {
    return parseAclFile(bytes.toString('latin1'), this.#config.current.aclfile, this.#defaults);
  }

  #unreadable(error: unknown): string {
    return `Error loading ACLs, opening file '${this.#config.current.aclfile}': ${systemErrorText(error)}`;
  }

  /**
   * Replaces all users at once, in the last step. A user that is in use and stays is updated in place. Without a default
   * user in `users`, that one follows `requirepass`. Returns an error message instead if `requirepass` would be ignored.
   */
  *replaceAll(users: UserTable): Steps<Replaced | string> {
    if (!users.has(DEFAULT_USER)) users.set(this.#configuredDefault());
    if (this.#ignoresPassword(users.get(DEFAULT_USER) as User)) return IGNORED_PASSWORD;
    const gone = new Set<User>();
    const drafts = new Map<User, User>();
    // The iterator also visits the users that log in meanwhile.
    for (const user of this.#users.needed) {
      const draft = users.get(user.name);
      if (draft === undefined) gone.add(user);
      else {
        if (draft.describe() !== user.describe()) drafts.set(user, draft);
        users.set(user);
      }
      yield;
    }
    for (const [user, draft] of drafts) user.copyFrom(draft);
    this.#users = users;
    return { gone, changed: new Set(drafts.keys()) };
  }

  #ignoresPassword(defaultUser: User): boolean {
    const { requirepass } = this.#config.current;
    if (requirepass === '' || !defaultUser.enabled) return false;
    return defaultUser.noPassword || !defaultUser.accepts(Buffer.from(latin1Of(requirepass), 'latin1'));
  }

  #loadFile(): void {
    let bytes: Buffer;
    try {
      bytes = plainBytes(readFileSync(this.path));
    } catch (error) {
      throw new Error(this.#unreadable(error));
    }
    const users = atOnce(this.#parse(bytes));
    const outcome = typeof users === 'string' ? users : atOnce(this.replaceAll(users));
    if (typeof outcome === 'string') throw new Error(outcome);
  }

  #loadLines(lines: readonly (readonly string[])[]): void {
    for (const line of lines) this.put(this.#userOf(line));
    if (this.#ignoresPassword(this.default)) throw new Error(IGNORED_PASSWORD);
  }

  /** Throws if the words of a `user` directive are invalid. */
  #userOf(line: readonly string[]): User {
    const [name = '', ...rules] = line.map(latin1Of);
    const user = new User(name, this.#defaults);
    const problem = hasSpaces(name) ? BAD_NAME : atOnce(applyRules(user, rules, this.#defaults));
    if (problem !== undefined) throw new Error(`user ${name}: ${problem}`);
    return user;
  }

  /** Returns each user's ACL file line, without the leading `user`. */
  *describe(): Iterable<string> {
    for (const user of this.all) yield `${user.name} ${user.describe()}`;
  }

  /**
   * The `user` directives for CONFIG REWRITE, beside those that the next start reads `elsewhere`. Empty if an ACL file is
   * in use. Throws if that start could not restore the users.
   */
  *lines(elsewhere: readonly (readonly string[])[] = []): Iterable<string> {
    if (this.#config.current.aclfile !== '') return;
    if (this.unsavable !== undefined) throw new Error(this.unsavable);
    // A line would pin the password, and a later change of `requirepass` would contradict it.
    const omitted = new Set(this.default.describe() === this.#configuredDefault().describe() ? [DEFAULT_USER] : []);
    for (const line of elsewhere) {
      const given = this.#userOf(line);
      if (given.describe() !== this.get(given.name)?.describe()) {
        throw new Error(`the user '${line[0]}' has changed, but an included file or a variable defines it`);
      }
      omitted.add(given.name);
    }
    for (const user of this.all) {
      if (!omitted.has(user.name))
        yield textOf(`${user.name} ${user.describe()}`).split(' ').map(quoteIfNeeded).join(' ');
    }
  }

  /** Why a start would refuse the present users, if it would. */
  get unsavable(): string | undefined {
    return this.#ignoresPassword(this.default) ? IGNORED_PASSWORD : undefined;
  }
}

/** Throws for an unknown name, because a typo would leave the intended command enabled. */
function commandToTurnOff(name: string): readonly Command[] {
  const command = commandByFullName(name);
  if (command !== undefined) return [command];
  if (absentTopic(name) !== undefined) return [];
  throw new Error(`rename-command ${name}: no such command`);
}
