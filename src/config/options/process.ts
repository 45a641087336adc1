/** Options for the PID file, the process title and shutdown. */

import { INT_MAX, integer } from '../types/number.js';
import { anyOf, boolean, text } from '../types/text.js';
import { effective } from './option.js';

export const PROCESS = {
  pidfile: effective(text(undefined, 'a path', '<path>'), {
    default: '',
    defaultText: 'none',
    summary: 'file that holds the process id while the server runs',
  }),
  'set-proc-title': effective(boolean(), {
    default: true,
    summary: 'replace the arguments in the process list, which may have passwords, with a title',
  }),
  'proc-title-template': effective(text(), {
    default: '{title} {listen-addr} {server-mode}',
    summary: 'that title; it may also have {port}, {tls-port}, {unixsocket} and {config-file}',
    live: true,
  }),
  'shutdown-timeout': effective(integer(0, INT_MAX), {
    default: 10,
    summary: 'time that a stopping server has for its clients, and to hand its keys over',
    unit: 'seconds',
    live: true,
  }),
  'shutdown-delay': effective(integer(0, INT_MAX), {
    default: 0,
    summary: 'time for which a server goes on serving after it is told to stop, while /readyz fails',
    unit: 'seconds',
    live: true,
  }),
  'shutdown-on-sigint': shutdownFlags('SIGINT'),
  'shutdown-on-sigterm': shutdownFlags('SIGTERM'),
};

function shutdownFlags(signal: string) {
  return effective(anyOf('default', 'save', 'nosave', 'now', 'force'), {
    default: [],
    summary: `SHUTDOWN flags to use on ${signal}`,
    live: true,
    refuse: (flags) =>
      flags.includes('save') && flags.includes('nosave')
        ? "shutdown options SAVE and NOSAVE can't be used simultaneously"
        : undefined,
  });
}
