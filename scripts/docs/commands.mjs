/** docs/reference/commands.md: every command, from the command table. */
import { requestText } from '../../dist/config/commands/replies/command-docs.js';
import { PUBLIC_COMMANDS } from '../../dist/config/commands/table.js';
import { cell, code } from './table-cell.mjs';

/** Section titles, in page order. */
const GROUPS = new Map([
  ['string', 'Strings'],
  ['cache', 'Tags and leases'],
  ['bitmap', 'Bitmaps'],
  ['hyperloglog', 'HyperLogLog'],
  ['hash', 'Hashes'],
  ['list', 'Lists'],
  ['set', 'Sets'],
  ['sorted-set', 'Sorted sets'],
  ['geo', 'Geo'],
  ['stream', 'Streams'],
  ['json', 'JSON'],
  ['bf', 'Bloom filters'],
  ['search', 'Search'],
  ['generic', 'Keys'],
  ['connection', 'Connection'],
  ['cluster', 'Cluster'],
  ['server', 'Server'],
  ['pubsub', 'Publish and subscribe'],
  ['transactions', 'Transactions'],
  ['scripting', 'Functions'],
]);

/** Redis has none of these. COMMAND DOCS gives them a version of Redis all the same, because clients expect one. */
const OWN = /^(cache\..*|delmatch|memory\|curve|bigkeys|hotkeys(\|count)?|ft\._definitions|(raft|group)(\|.*)?)$/;

function row(command) {
  const { spec } = command;
  const summary = spec.deprecated ? `${spec.summary} Deprecated: ${spec.deprecated.replacedBy}.` : spec.summary;
  const since = OWN.test(command.name) ? 'ringshard' : spec.since;
  return `| ${code(requestText(command.name, command))} | ${cell(summary)} | ${since} |`;
}

/** A container gets a row of its own only if it works without a subcommand, as COMMAND does. */
function rows(command) {
  const subcommands = [...command.subcommands.values()].filter(({ name }) => !name.endsWith('|help'));
  return (subcommands.length === 0 || command.arity === -1 ? [command, ...subcommands] : subcommands).map(row);
}

/** Fail rather than silently omit a command whose group has no section. */
for (const { name, group } of PUBLIC_COMMANDS) {
  if (!GROUPS.has(group)) throw new Error(`no section for the group '${group}' of ${name}`);
}

function section([group, title]) {
  const commands = PUBLIC_COMMANDS.filter((command) => command.group === group);
  const head = ['| command | summary | since |', '| --- | --- | --- |'];
  return [`## ${title}`, '', ...head, ...commands.flatMap(rows), ''].join('\n');
}

const INTRODUCTION = `# Commands

<!-- Generated from src/config/commands by \`npm run docs\`: edit the table there. -->

The column "since" gives the version of Redis in which a command appeared, or says "ringshard" if Redis does not have it.
[The differences](differences.md) list the commands that come from Valkey. A command with subcommands lists them
with HELP.
`;

export function commandsPage() {
  return [INTRODUCTION, ...[...GROUPS].map(section)].join('\n');
}
