import { describe, expect, it } from 'vitest';
import { COMMANDS, type Command } from '../../../../src/config/commands/table.js';
import { HANDLERS } from '../../../../src/coordinator/handlers/index.js';

/** A container that requires a subcommand needs no handler of its own. */
function needsSubcommand({ subcommands, arity }: Command): boolean {
  return subcommands.size > 0 && arity < -1;
}

describe('handlers', () => {
  it('exist for every acceptor command', () => {
    const answered = COMMANDS.filter(({ place, internal }) => place === 'acceptor' && !internal);
    const missing = answered.filter((command) => !needsSubcommand(command) && HANDLERS[command.name] === undefined);
    expect(missing.map(({ name }) => name)).toEqual([]);
  });

  it('all belong to a command in the table', () => {
    const names = new Set(COMMANDS.map(({ name }) => name));
    expect(Object.keys(HANDLERS).filter((name) => !names.has(name))).toEqual([]);
  });
});
