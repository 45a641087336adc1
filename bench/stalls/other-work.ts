/** Long work of the acceptor that is no command with many keys: ACL files, CLIENT KILL and HTTP. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import type { Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onEnd } from '../../test/support/child.js';
import { encodeRequest } from '../support/requests.js';
import { type Case, call, open } from './step-case.js';

const CONNECTS_AT_ONCE = 100;

const usersOf = (count: number): string[] => Array.from({ length: count }, (_, i) => `user${i}`);

/** Returns the path of a temporary ACL file. */
export function aclFileOf(count: number): string {
  const directory = mkdtempSync(join(tmpdir(), 'ringshard-bench-'));
  onEnd(() => rmSync(directory, { recursive: true, force: true }));
  const path = join(directory, 'users.acl');
  writeFileSync(
    path,
    usersOf(count)
      .map((user) => `user ${user} on >${user} ~${user}:* +@read\n`)
      .join(''),
  );
  return path;
}

/** `count` is the number of users and of clients. The JSON document has 200 bytes for each. */
export function otherWork(port: number, httpPort: number, count: number): Case[] {
  const json = JSON.stringify(
    Object.fromEntries(Array.from({ length: count * 10 }, (_, i) => [`key${100_000 + i}`, i])),
  );
  const command = (name: string, words: readonly string[]): Case => ({
    name,
    run: (socket) => call(socket, encodeRequest(words)),
  });
  const http = async (path: string, init: RequestInit): Promise<void> => {
    const response = await fetch(`http://127.0.0.1:${httpPort}${path}`, init);
    const text = await response.text();
    if (!response.ok) throw new Error(text);
  };
  const put = { method: 'PUT', headers: { 'Content-Type': 'application/json' }, body: json };
  return [
    { name: 'PUT of flat JSON', run: () => http('/v1/keys/document', put) },
    command('ACL LOAD', ['ACL', 'LOAD']),
    command('ACL SAVE', ['ACL', 'SAVE']),
    command('ACL DELUSER', ['ACL', 'DELUSER', ...usersOf(count)]),
    {
      ...command('CLIENT KILL', ['CLIENT', 'KILL', 'TYPE', 'normal']),
      prepare: (socket) => connectMany(socket, port, count),
    },
  ];
}

/** The server closes these connections. */
async function connectMany(own: Socket, port: number, count: number): Promise<void> {
  const connectOne = async (): Promise<void> => {
    const socket = await open(port);
    await call(socket, '');
    socket.on('error', () => {}).resume();
  };
  for (let done = 0; done < count; done += CONNECTS_AT_ONCE) {
    await Promise.all(Array.from({ length: Math.min(CONNECTS_AT_ONCE, count - done) }, connectOne));
  }
  // The garbage of these moves the new clients to the old generation, which is a cost of connecting.
  for (let i = 0; i < 4; i++) await call(own, encodeRequest(['CLIENT', 'LIST']));
}
