/** Redis's startup, syslog, threading and kernel tuning options: accepted, without effect. */

import { oomScores } from '../../types/accepted.js';
import { clamped, INT_MAX, integer } from '../../types/number.js';
import { boolean, oneOf, text } from '../../types/text.js';
import { accepted, onlyDefault } from '../option.js';

const PINNING = 'threads cannot be pinned: pin the process with taskset or CPUAffinity';

export const HOST = {
  daemonize: accepted(boolean(), false, {
    fixed: true,
    note: (on) =>
      on ? 'the server stays in the foreground: a supervisor (systemd, a container, pm2) can put it behind' : undefined,
  }),
  supervised: accepted(oneOf('upstart', 'systemd', 'auto', 'no'), 'no', {
    fixed: true,
    // systemd sets this variable if it waits for a notification, and kills a server that sends none.
    refuse: (by) =>
      by !== 'no' && process.env.NOTIFY_SOCKET !== undefined
        ? 'Node.js cannot tell systemd that the server is ready: give its unit Type=exec'
        : undefined,
  }),
  'always-show-logo': accepted(boolean(), false, { fixed: true }),
  'ignore-warnings': accepted(text(), ''),
  'crash-log-enabled': accepted(boolean(), true),
  'crash-memcheck-enabled': accepted(boolean(), true),
  'use-exit-on-panic': accepted(boolean(), false, { hidden: true }),
  'watchdog-period': accepted(integer(0, INT_MAX), 0, { hidden: true }),
  'syslog-enabled': onlyDefault(boolean(), false, 'the server log goes to standard output or to logfile', {
    fixed: true,
  }),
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
  'server-cpulist': onlyDefault(text(), '', PINNING, { fixed: true, alias: 'server_cpulist' }),
  'bio-cpulist': onlyDefault(text(), '', PINNING, { fixed: true, alias: 'bio_cpulist' }),
  'aof-rewrite-cpulist': onlyDefault(text(), '', PINNING, { fixed: true, alias: 'aof_rewrite_cpulist' }),
  'bgsave-cpulist': onlyDefault(text(), '', PINNING, { fixed: true, alias: 'bgsave_cpulist' }),
  'disable-thp': accepted(boolean(), true, { fixed: true }),
  'oom-score-adj': onlyDefault(
    oneOf('no', 'yes', 'relative', 'absolute'),
    'no',
    'set the score with choom or OOMScoreAdjust',
  ),
  'oom-score-adj-values': accepted(oomScores(), [0, 200, 800]),
  'locale-collate': accepted(text(), '', {
    refuse: (locale) =>
      /^(|POSIX|C(\..*)?)$/.test(locale) ? undefined : 'SORT and scripts compare bytes, as the locale C does',
  }),
};
