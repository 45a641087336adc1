/** Redis's startup, syslog, threading and kernel tuning options: accepted, without effect. */

import { oomScores } from '../../types/accepted.js';
import { clamped, INT_MAX, integer } from '../../types/number.js';
import { boolean, oneOf, text } from '../../types/text.js';
import { accepted } from '../option.js';

export const HOST = {
  daemonize: accepted(boolean(), false, {
    fixed: true,
    note: (on) =>
      on ? 'the server stays in the foreground: a supervisor (systemd, a container, pm2) can put it behind' : undefined,
  }),
  supervised: accepted(oneOf('upstart', 'systemd', 'auto', 'no'), 'no', {
    fixed: true,
    note: (by) =>
      by === 'systemd' ? 'nobody tells systemd that the server is ready: its unit needs Type=exec' : undefined,
  }),
  'always-show-logo': accepted(boolean(), false, { fixed: true }),
  'set-proc-title': accepted(boolean(), true, { fixed: true }),
  'proc-title-template': accepted(text(), '{title} {listen-addr} {server-mode}'),
  'ignore-warnings': accepted(text(), ''),
  'crash-log-enabled': accepted(boolean(), true),
  'crash-memcheck-enabled': accepted(boolean(), true),
  'use-exit-on-panic': accepted(boolean(), false, { hidden: true }),
  'watchdog-period': accepted(integer(0, INT_MAX), 0, { hidden: true }),
  'syslog-enabled': accepted(boolean(), false, { fixed: true }),
  'syslog-ident': accepted(text(), 'redis', { fixed: true }),
  'syslog-facility': accepted(
    oneOf('user', 'local0', 'local1', 'local2', 'local3', 'local4', 'local5', 'local6', 'local7'),
    'local0',
    { fixed: true },
  ),
  'hide-user-data-from-log': accepted(boolean(), false),
  'req-res-logfile': accepted(text(), '', { fixed: true, hidden: true }),
  hz: accepted(clamped(1, 500, integer(0, INT_MAX)), 10),
  'dynamic-hz': accepted(boolean(), true),
  'io-threads-do-reads': accepted(boolean(), false, { fixed: true }),
  'server-cpulist': accepted(text(), '', { fixed: true, alias: 'server_cpulist' }),
  'bio-cpulist': accepted(text(), '', { fixed: true, alias: 'bio_cpulist' }),
  'aof-rewrite-cpulist': accepted(text(), '', { fixed: true, alias: 'aof_rewrite_cpulist' }),
  'bgsave-cpulist': accepted(text(), '', { fixed: true, alias: 'bgsave_cpulist' }),
  'disable-thp': accepted(boolean(), true, { fixed: true }),
  'oom-score-adj': accepted(oneOf('no', 'yes', 'relative', 'absolute'), 'no'),
  'oom-score-adj-values': accepted(oomScores(), [0, 200, 800]),
  'locale-collate': accepted(text(), ''),
};
