/** INFO. */
import { Verbatim } from '../../../message/value.js';
import type { Steps } from '../../scheduling/slices.js';
import type { Answer, CommandContext, Handlers } from '../context.js';
import { inSlices } from '../in-slices.js';
import { CLIENTS } from './clients.js';
import { CLUSTER } from './cluster.js';
import { COMMANDSTATS } from './commandstats.js';
import { CPU } from './cpu.js';
import { ERRORSTATS } from './errorstats.js';
import { KEYSPACE } from './keyspace.js';
import { LATENCYSTATS } from './latencystats.js';
import { MEMORY } from './memory.js';
import { MODULES } from './modules.js';
import { PERSISTENCE } from './persistence.js';
import { RAFT } from './raft.js';
import { REPLICATION } from './replication.js';
import { RINGSHARD } from './ringshard.js';
import { type Fields, renderSections, type Section, selectSections } from './section.js';
import { SERVER } from './server.js';
import { STATS } from './stats.js';

/** In the order in which Redis shows them. */
export const SECTIONS: readonly Section[] = [
  SERVER,
  CLIENTS,
  MEMORY,
  PERSISTENCE,
  STATS,
  REPLICATION,
  CPU,
  MODULES,
  COMMANDSTATS,
  ERRORSTATS,
  LATENCYSTATS,
  CLUSTER,
  KEYSPACE,
  RINGSHARD,
  RAFT,
];

function* info({ server, connection: { socket }, words }: CommandContext): Steps<Answer> {
  const sections: { readonly title: string; readonly fields: Fields }[] = [];
  for (const { title, fields } of selectSections(words, SECTIONS)) {
    sections.push({ title, fields: fields(server, socket) });
    yield;
  }
  return new Verbatim(renderSections(sections));
}

export const INFO_HANDLERS: Handlers = { info: inSlices(info) };
