/** Keeps secrets out of the slow log and of MONITOR. */

import type { CommandContext } from '../../acceptor/clients/handler.js';
import { ARGUMENTS_MAX } from '../../acceptor/stats/slow-log.js';
import { isSecret } from '../../config/index.js';

const REDACTED = '(redacted)';

type Word = string | Uint8Array;

/** By command name: whether the argument at index `place` is secret. */
const SECRETS: Readonly<Record<string, (words: readonly string[], place: number) => boolean>> = {
  auth: () => true,
  hello: (words, place) => isAuth(words[place - 1]) || isAuth(words[place - 2]),
  'acl|setuser': () => true,
  'acl|deluser': () => true,
  'acl|getuser': () => true,
  'config|set': (words, place) => place % 2 === 1 && isSecret(words[place - 1] as string),
};

function isAuth(word: string | undefined): boolean {
  return word?.toLowerCase() === 'auth';
}

/** Returns the first `most` arguments, with secrets replaced. */
export function redact(
  context: Pick<CommandContext, 'command' | 'words' | 'args'>,
  most: number = ARGUMENTS_MAX,
): readonly Word[] {
  const { command } = context;
  const args = context.args.slice(0, most);
  const isHidden = SECRETS[command.name];
  if (isHidden === undefined) return args;
  const { words } = context;
  return args.map((arg, place) => (isHidden(words, place) ? REDACTED : arg));
}
