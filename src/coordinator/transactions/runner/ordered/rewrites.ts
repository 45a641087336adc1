/**
 * Replies that have the same order on every node. A script that writes gets sorted names and fields. Every script with a
 * log gets SCAN pages whose cursors hold on all nodes. The charges are part of the format of level 4 (../level-4).
 */

import { type Command, commandByName } from '../../../../config/commands/table.js';
import { allocate, step } from '../../../lua/index.js';
import type { Reply } from '../../session/contract.js';
import type { Session } from '../../session/session.js';
import { isError } from '../convert/from-resp.js';
import { headerOf, listReply, numberOf, stringsOf } from './replies.js';
import { scanPage } from './scan.js';
import { sortFields } from './sort-fields.js';

export type Rewrite = (session: Session, command: Command, args: readonly string[]) => Reply;

const HGETALL = commandByName('hgetall') as Command;
const SORT_STEPS = 40;
/** For a command whose work its reply does not show. */
const SEARCH_STEPS = 10_000;

function chargeSorting(reply: Reply): void {
  step(numberOf(reply) * SORT_STEPS);
  allocate(reply.end - reply.start);
}

const sortedNames: Rewrite = (session, command, args) => {
  if (command.name === 'keys') step(SEARCH_STEPS);
  const reply = session.call(command, args, 0);
  if (numberOf(reply) < 2) return reply;
  chargeSorting(reply);
  return listReply(headerOf(reply), stringsOf(reply).sort());
};

/** HVALS follows the order of the fields, so that it matches HKEYS. */
const sortedFields: Rewrite = (session, command, args) => {
  const reply = session.call(HGETALL, args, 0);
  if (isError(reply)) return reply;
  chargeSorting(reply);
  return sortFields(reply, command !== HGETALL);
};

const scanned: Rewrite = (session, command, args) => {
  step(SEARCH_STEPS);
  return scanPage(session, command, args);
};

export const rule = (names: string, rewrite: Rewrite): (readonly [string, Rewrite])[] =>
  names.split(' ').map((name) => [name, rewrite] as const);

export const SCANS: ReadonlyMap<string, Rewrite> = new Map(rule('scan sscan hscan zscan', scanned));

export const ORDERED: ReadonlyMap<string, Rewrite> = new Map([
  ...rule('keys hkeys smembers sinter sunion sdiff', sortedNames),
  ...rule('hgetall hvals', sortedFields),
  ...SCANS,
]);
