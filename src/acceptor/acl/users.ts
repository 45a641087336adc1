/**
 * Everybody who may log in, by name. The default user is always there, and is always the same object: connections begin
 * as this user.
 */
import { readFileSync } from 'node:fs';
import { absentTopic } from '../../commands/absent.js';
import { type Command, commandByFullName } from '../../commands/table.js';
import { type LiveConfig, placeOf, plainBytes, quoteIfNeeded, systemErrorText } from '../../config/index.js';
import { atOnce, type Steps } from '../scheduling/slices.js';
import { parseAclFile } from './acl-file.js';
import { ByName } from './by-name.js';
import { latin1Of, textOf } from './latin1.js';
import type { Problem } from './problems.js';
import { applyRules } from './rules.js';
import { hasSpaces } from './selector.js';
import { DEFAULT_USER, type RuleDefaults, User } from './user.js';

const OPEN_RULES = ['+@all', '~*', '&*', 'on', 'nopass'];

/** What keeps the names of users from breaking lines. */
const BAD_NAME = "Usernames can't contain spaces or null characters";

export class Users {
  readonly #config: LiveConfig;
  #users = new ByName<User>();
  readonly default: User;
  /** Commands that nobody has, by the option rename-command. */
  readonly #off: readonly Command[];

  /** Throws an `Error` of one line when the configuration's rules can't be read. */
  constructor(config: LiveConfig) {
    this.#config = config;
    this.#off = config.current.renameCommand.flatMap(([name = '']) => commandToTurnOff(name));
    this.default = this.#openUser();
    this.#users.set(this.default);
    this.setDefaultPassword(config.current.requirepass);
    const { aclfile, user: lines } = config.current;
    if (aclfile === '') this.#loadLines(lines);
    else this.#loadFile();
  }

  get size(): number {
    return this.#users.size;
  }

  /** In the order of their names. */
  get all(): Iterable<User> {
    return this.#users.inOrder();
  }

  get(name: string): User | undefined {
    return this.#users.get(name);
  }

  get #defaults(): RuleDefaults {
    return { allChannels: this.#config.current.aclPubsubDefault === 'allchannels', off: this.#off };
  }

  /** The name of what is off, if a command can't be run because of that. */
  commandOff({ name, needs = name }: Command): string | undefined {
    return this.#off.find((off) => needs === off.name || needs.startsWith(`${off.name}|`))?.name;
  }

  /** The default user as it is before anybody has said anything else. */
  #openUser(): User {
    const user = new User(DEFAULT_USER, this.#defaults);
    for (const rule of OPEN_RULES) user.apply(rule, this.#defaults);
    return user;
  }

  /** `requirepass` is the default user's password; without one, any will do. */
  setDefaultPassword(password: string): void {
    this.default.apply('resetpass', this.#defaults);
    this.default.apply(password === '' ? 'nopass' : `>${latin1Of(password)}`, this.#defaults);
  }

  /** What a user would be with these rules, on top of those that it has; or what is wrong with them. */
  *draft(name: string, rules: readonly string[]): Steps<User | string> {
    if (hasSpaces(name)) return BAD_NAME;
    const draft = this.#users.get(name)?.copy() ?? new User(name, this.#defaults);
    return (yield* applyRules(draft, rules, this.#defaults)) ?? draft;
  }

  /** Makes a draft the user of that name, who stays the same object if there is one. */
  put(draft: User): User {
    const known = this.#users.get(draft.name);
    if (known === undefined) {
      this.#users.set(draft);
      return draft;
    }
    known.take(draft);
    return known;
  }

  delete(name: string): User | undefined {
    return this.#users.delete(name);
  }

  /** The users of the ACL file, or all that is wrong with it. */
  *readFile(): Steps<ByName<User> | string> {
    const path = this.#config.current.aclfile;
    let text: string;
    try {
      const bytes = readFileSync(placeOf(this.#config.current, path));
      yield;
      text = plainBytes(bytes).toString('latin1');
    } catch (error) {
      return `Error loading ACLs, opening file '${path}': ${systemErrorText(error)}`;
    }
    yield;
    return yield* parseAclFile(text, path, this.#defaults);
  }

  /** Puts these users in the place of all that there are; those who are no more. A default user that is missing is open. */
  replaceAll(users: ByName<User>): ByName<User> {
    const gone = this.#users;
    gone.delete(DEFAULT_USER);
    this.default.take(users.get(DEFAULT_USER) ?? this.#openUser());
    users.set(this.default);
    this.#users = users;
    return gone;
  }

  #loadFile(): void {
    const users = atOnce(this.readFile());
    if (typeof users === 'string') throw new Error(users);
    this.replaceAll(users);
  }

  #loadLines(lines: readonly (readonly string[])[]): void {
    for (const line of lines) {
      const [name = '', ...rules] = line.map(latin1Of);
      const problem = this.#loadLine(name, rules);
      if (problem !== undefined) throw new Error(`user ${name}: ${problem}`);
    }
  }

  #loadLine(name: string, rules: readonly string[]): Problem {
    if (hasSpaces(name)) return BAD_NAME;
    const user = new User(name, this.#defaults);
    const problem = atOnce(applyRules(user, rules, this.#defaults));
    if (problem === undefined) this.put(user);
    return problem;
  }

  /** Each user as a line of a file, without the word `user`. */
  describe(): readonly string[] {
    return [...this.all].map((user) => `${user.name} ${user.describe()}`);
  }

  /** What a configuration file says of them: nothing if `requirepass` says it all, or they have a file of their own. */
  lines(): readonly string[] {
    if (this.#config.current.aclfile !== '' || !this.#areConfigured) return [];
    return this.describe().map((line) => textOf(line).split(' ').map(quoteIfNeeded).join(' '));
  }

  /** Whether there is anything to be written down that `requirepass` does not say. */
  get #areConfigured(): boolean {
    if (this.size !== 1) return true;
    const usual = this.#openUser();
    for (const hash of this.default.passwords) usual.apply(`#${hash}`, this.#defaults);
    usual.noPassword = this.default.noPassword;
    return usual.describe() !== this.default.describe();
  }
}

/** Throws for a name that nobody knows: a slip would leave on what is to be off. */
function commandToTurnOff(name: string): readonly Command[] {
  const command = commandByFullName(name);
  if (command !== undefined) return [command];
  if (absentTopic(name) !== undefined) return [];
  throw new Error(`rename-command ${name}: no such command`);
}
