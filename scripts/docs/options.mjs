/** docs/reference/options.md: every option, from the option table. */
import { defaultText, placeholderOf } from '../../dist/cli/program.js';
import { OPTION_GROUPS, OPTION_LIST } from '../../dist/config/index.js';
import { cell, code } from './table-cell.mjs';

const INTRODUCTION = `# Options

<!-- Generated from src/config by \`npm run docs\`: edit the table there. -->

Every option can be set in three ways, listed from highest to lowest precedence:

| source | example |
| --- | --- |
| flag | \`--maxmemory 2gb\` |
| environment variable | \`RINGSHARD_MAXMEMORY=2gb\` |
| configuration file, in redis.conf syntax | \`maxmemory 2gb\` |

- A variable with the suffix \`_FILE\` names a file that contains the value, such as \`RINGSHARD_PASSWORD_FILE\`.
  Final line ends are removed. Other white space around a secret is a part of it, and the server warns of that.
- The column "value" gives the unit of a number. A \`<size>\` is in bytes, or has a suffix: \`1k\` is 1000 bytes and
  \`1kb\` is 1024, and likewise for m and g.
- CONFIG SET can change the options marked "live" while the server runs. CONFIG REWRITE writes them to the configuration
  file, after its includes where necessary. It copies nothing from included files, and no secret from a variable. It fails
  if a user that one of those defines has changed.
- Relative paths, including those of password files, resolve against \`dir\`, as in Redis. An existing \`pidfile\` is replaced
  only once the server has started, and a server removes only its own.

## Files of Redis and Valkey

\`ringshard /etc/redis/redis.conf\` accepts the configuration files of Redis 6 to 8 and Valkey, including those from
packages and container images. The server log lists every option that [has no effect](#accepted-without-effect).
A setting that could matter is never ignored: the server either honours it or refuses to start. Files may be UTF-8 or
UTF-16, with or without a byte-order mark.

redis-server command lines work too, so a container needs only a new image:
\`ringshard redis-server --save "" --appendonly no\`. \`--include FILE\`, which Helm charts use, is expanded in place.

| line | effect |
| --- | --- |
| \`include conf.d/*.conf\` | reads the matching files, if any, in name order. Relative paths resolve against the working directory, or against \`dir\` once a line has set it |
| \`daemonize yes\` | the server stays in the foreground and logs a warning. As a flag it is refused |
| \`rename-command FLUSHALL ""\` | disables the command for all clients, including memcached and HTTP clients |
| \`rename-command CONFIG secret-name\` | also disables the command; renaming is not supported |
| \`user alice on >pw ~* +@all -hget\`, \`aclfile\` | loads users saved by Redis; rules for commands that ringshard lacks have no effect |
| \`loadmodule redisearch.so\` | none for the JSON, search, time series and Bloom filter modules of Redis and Valkey, or for their tuning: JSON, search and Bloom filters are built in; other modules are refused, and so are settings that would change a result, such as \`bf-error-rate 0.001\` |
| \`replicaof host port\`, \`sentinel ...\`, \`tls-auth-clients-user CN\` | refused |
| \`unixsocket path\` | listens there too. A socket that a killed server has left is replaced |
| \`port 0\` | a free port, or no plaintext port if \`tls-port\` or \`unixsocket\` is set (\`port any\` always picks a free one) |
`;

function row(option) {
  const { name, live, summary } = option;
  return `| ${[code(name), code(placeholderOf(option)), cell(summary), cell(defaultText(option)), live ? 'yes' : ''].join(' | ')} |`;
}

function section(group) {
  const options = OPTION_LIST.filter((option) => option.group === group);
  const head = ['| option | value | description | default | live |', '| --- | --- | --- | --- | --- |'];
  return [`## ${group}`, '', ...head, ...options.map(row), ''].join('\n');
}

function acceptedSection() {
  const accepted = OPTION_LIST.filter(({ group }) => group === undefined);
  const names = (wanted) => accepted.filter(wanted).map(({ name }) => code(name));
  return [
    '## Accepted, without effect',
    '',
    'These Redis options are validated, stored and shown by CONFIG GET, but change nothing. Their feature does not exist',
    'here or needs no tuning. A value whose effect could be missed is refused with a reason, like `replicaof host port`,',
    '`syslog-enabled yes` or `maxmemory-clients 1gb`.',
    '',
    `${names(({ hidden }) => !hidden).join(', ')}.`,
    '',
    'These options of Redis 8, Valkey and old Redis versions are treated alike, but are unknown to CONFIG:',
    '',
    `${names(({ type }) => type.kind === 'any').join(', ')}.`,
    '',
  ].join('\n');
}

export function optionsPage() {
  return [INTRODUCTION, ...OPTION_GROUPS.map(section), acceptedSection()].join('\n');
}
