import { expect, it } from 'vitest';
import type { Connection } from '../../../../src/acceptor/connection/connection.js';
import { Logger } from '../../../../src/base/logger/index.js';
import { commandByName } from '../../../../src/config/commands/table.js';
import { UnknownCommands } from '../../../../src/coordinator/handlers/unknown.js';

const connection = { socket: {} } as Connection;
const lines: string[] = [];
const unknown = new UnknownCommands(new Logger({ write: (line) => lines.push(line) }));
const errorFor = (...words: string[]) =>
  unknown.command(
    connection,
    words.map((word) => Buffer.from(word)),
  ).text;

it("names the unsupported feature after Redis's standard error text", () => {
  const begin = (name: string) => `ERR unknown command '${name}', with args beginning with: `;
  expect(errorFor('NIX', 'a')).toBe(`${begin('NIX')}'a' `);
  expect(lines).toEqual([]);
  expect(errorFor('arset', 'h', 'f')).toBe(
    `${begin('arset')}'h' 'f' (ringshard has no arrays: see docs/reference/differences.md)`,
  );
  expect(errorFor('CF.ADD')).toBe(
    `${begin('CF.ADD')}(ringshard has no cuckoo filters: see docs/reference/differences.md)`,
  );
  const container = commandByName('module');
  if (container === undefined) throw new Error('no MODULE');
  expect(unknown.subcommand(container, 'LOAD').text).toBe(
    "ERR unknown subcommand 'LOAD'. Try MODULE HELP. (ringshard has no modules: see docs/reference/differences.md)",
  );
  expect(unknown.subcommand(container, 'NIX').text).toBe("ERR unknown subcommand 'NIX'. Try MODULE HELP.");
});

it('logs each unsupported command once', () => {
  lines.length = 0;
  for (const name of ['VADD', 'vadd', 'MIGRATE', 'VADD']) errorFor(name);
  expect(lines.map((line) => line.replace(/.* # /, ''))).toEqual([
    'A client wants VADD, but ringshard has no vector sets: see docs/reference/differences.md\n',
    'A client wants MIGRATE, but ringshard has no such ways to move slots: see docs/reference/differences.md\n',
  ]);
});
