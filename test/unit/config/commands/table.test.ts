import { describe, expect, it } from 'vitest';
import { countWords } from '../../../../src/config/commands/arguments.js';
import type { KeySpec } from '../../../../src/config/commands/key-spec.js';
import { keyRange } from '../../../../src/config/commands/key-spec.js';
import { engineCommandId, NUMBERED } from '../../../../src/config/commands/numbers.js';
import { argumentsOf } from '../../../../src/config/commands/replies/command-docs.js';
import {
  COMMANDS,
  commandByFullName,
  commandById,
  commandByName,
  commandId,
  PUBLIC_COMMANDS,
  subcommandByName,
} from '../../../../src/config/commands/table.js';
import { COMMAND_MAX } from '../../../../src/engine/layout/command.js';

/** The number of words before the arguments: two for a subcommand. */
function nameWords(name: string): number {
  return name.split('|').length;
}

/** Shard channels hash to a slot like keys, but are not keys. */
function isKey({ access }: KeySpec): boolean {
  return access !== 'not_key';
}

describe('the command table', () => {
  it('numbers the commands from 1 on', () => {
    expect(COMMANDS.map((command) => command.id)).toEqual(COMMANDS.map((_, index) => index + 1));
    expect(COMMANDS.length).toBeLessThan(COMMAND_MAX);
    expect(commandById(0)).toBeUndefined();
    expect(commandById(1)?.name).toBe('get');
    expect(commandById(COMMANDS.length + 1)).toBeUndefined();
  });

  it('gives engine commands the permanent ids of src/config/commands/numbers.ts (append new ones there)', () => {
    const names = COMMANDS.filter((command) => command.place !== 'acceptor').map((command) => command.name);
    expect(names).toEqual(NUMBERED);
    // These ids are stored in existing logs.
    const known = { get: 1, set: 2, del: 30, flushall: 52, _evict: 74, 'mc|binary|local': 101 };
    for (const [name, id] of Object.entries(known)) expect([name, commandId(name)]).toEqual([name, id]);
    expect(names.map(engineCommandId)).toEqual(names.map(commandId));
  });

  it('puts engine commands first', () => {
    const places = COMMANDS.map((command) => command.place === 'acceptor');
    expect(places).toEqual([...places].sort());
  });

  it('has unique lower-case names and unique upper-case constants', () => {
    const names = COMMANDS.map((command) => command.name);
    expect(new Set(names).size).toBe(names.length);
    for (const name of names) expect(name).toMatch(/^[a-z_][a-z_|.-]*$/);
    const constants = COMMANDS.flatMap((command) => command.constant ?? []);
    expect(new Set(constants).size).toBe(constants.length);
    for (const constant of constants) expect(constant).toMatch(/^[A-Z][A-Z_]*$/);
    expect(constants).toEqual(expect.arrayContaining(['GET', 'SET', 'DEL', 'PING', 'HEADER_OF_ARRAY', 'MGET_PART']));
  });

  it.each(COMMANDS.filter((c) => !c.internal && c.spec.syntax !== undefined).map((c) => [c.name, c] as const))(
    'gives %s an arity that covers its syntax',
    (_, command) => {
      const words = countWords(argumentsOf(command));
      const before = nameWords(command.name);
      if (command.arity > 0) expect([words.min, words.max]).toEqual([command.arity - before, command.arity - before]);
      else expect(words.min).toBe(-command.arity - before);
    },
  );

  it('has a syntax wherever a request can have more words than the name', () => {
    const silent = PUBLIC_COMMANDS.filter((c) => c.spec.syntax === undefined && c.subcommands.size === 0);
    const exceptions = ['quit', 'debug'];
    for (const { name, arity } of silent) if (!exceptions.includes(name)) expect([name, arity]).toEqual([name, 1]);
  });

  it('has keys within the shortest request', () => {
    for (const { name, arity, keys } of COMMANDS) {
      // Its sources are optional.
      if (name === 'pfmerge') continue;
      for (const spec of keys.filter((key) => isKey(key) && key.keyword === undefined))
        expect([name, spec.first + Math.max(spec.last, 0) < Math.abs(arity)]).toEqual([name, true]);
    }
  });

  it('runs every command with keys on a shard', () => {
    // Except internal commands that the acceptor applies from the log, WATCH and scripts.
    const asked = COMMANDS.filter(({ internal, place }) => !internal || place !== 'acceptor').filter(
      ({ group, container }) => group !== 'transactions' && group !== 'scripting' && container !== 'group',
    );
    // CACHE.BLEASE is a loop of other commands.
    for (const { name, keys, place } of asked)
      if (keys.some(isKey) && name !== 'cache.blease') expect([name, place]).toEqual([name, 'shard']);
  });

  it('names an engine command as the part of every split command', () => {
    for (const { name, spec } of COMMANDS) {
      expect([name, spec.split === undefined]).toEqual([name, spec.part === undefined]);
      if (spec.part !== undefined) expect(commandById(commandId(spec.part))?.place).toBe('shard');
    }
  });

  it('sets the write flag exactly for commands that write their keys', () => {
    for (const { name, flags, keys, group } of COMMANDS) {
      // PFCOUNT changes only a cache, and a script may not write at all.
      if (!keys.some(isKey) || group === 'scripting' || name === 'pfcount') continue;
      const writes = keys.some((spec) => spec.access !== 'RO');
      expect([name, flags.has('write')]).toEqual([name, writes]);
    }
  });
});

describe('looking a command up', () => {
  it('ignores case', () => {
    expect(commandByName('GeT')?.name).toBe('get');
    expect(commandByName('nosuch')).toBeUndefined();
    expect(commandByName('')).toBeUndefined();
  });

  it('finds subcommands by the second word', () => {
    const config = commandByName('config');
    expect(config && subcommandByName(config, 'GET')?.name).toBe('config|get');
    expect(config && subcommandByName(config, 'nosuch')).toBeUndefined();
    expect(commandByFullName('CONFIG|Get')?.name).toBe('config|get');
    expect(commandByFullName('config')?.name).toBe('config');
    expect(commandByFullName('config|')).toBeUndefined();
    expect(commandByFullName('config|get|x')).toBeUndefined();
    expect(commandByFullName('get|x')).toBeUndefined();
  });

  it('never finds an internal command', () => {
    for (const command of COMMANDS) {
      if (!command.internal) continue;
      expect(commandByName(command.name)).toBeUndefined();
      expect(commandByFullName(command.name)).toBeUndefined();
    }
    expect(PUBLIC_COMMANDS.some((command) => command.internal)).toBe(false);
  });

  it('resolves every exact name to its id, including internal ones', () => {
    for (const command of COMMANDS) expect(commandId(command.name)).toBe(command.id);
    expect(() => commandId('nosuch')).toThrow("no command 'nosuch'");
  });
});

describe('derived fields', () => {
  it('derives categories as Redis does', () => {
    expect(commandByName('get')?.categories).toEqual(['read', 'string', 'fast']);
    expect(commandByName('flushall')?.categories).toEqual(['keyspace', 'write', 'slow', 'dangerous']);
    expect(commandByFullName('config|set')?.categories).toEqual(['admin', 'slow', 'dangerous']);
    expect(commandByFullName('function|flush')?.categories).toEqual(['write', 'slow', 'scripting']);
  });

  it('merges several key specifications into one range', () => {
    expect(keyRange(commandByName('bitop')?.keys ?? [])).toEqual({ first: 2, last: -1, step: 1 });
    expect(keyRange(commandByName('copy')?.keys ?? [])).toEqual({ first: 1, last: 2, step: 1 });
    expect(keyRange(commandByName('lcs')?.keys ?? [])).toEqual({ first: 1, last: 2, step: 1 });
    expect(keyRange(commandByName('mset')?.keys ?? [])).toEqual({ first: 1, last: -1, step: 2 });
    expect(keyRange(commandByName('ping')?.keys ?? [])).toEqual({ first: 0, last: 0, step: 0 });
  });
});
