/** Options for the HTTP server. */

import { addresses } from '../types/bind.js';
import { names } from '../types/http.js';
import { INT_MAX, integer, memory } from '../types/number.js';
import { ANY, AUTO, portOr } from '../types/port.js';
import { boolean, oneOf } from '../types/text.js';
import { effective } from './option.js';

const MIB = 1024 ** 2;
/** A parsed document takes several times the memory of its text. */
const JSON_MAX = 64 * MIB;

export const HTTP = {
  'http-port': effective(portOr(AUTO, ANY), {
    default: 'auto',
    summary:
      'port for HTTP: REST, metrics, dashboard; auto: 8080, or none if that is taken or port is off; any: a free one; 0: none',
  }),
  'http-bind': effective(addresses(), {
    default: ['127.0.0.1', '-::1'],
    summary: 'addresses to serve HTTP on; a leading - makes one optional; *: all',
  }),
  'http-hosts': effective(names('<names>', 'names of hosts'), {
    default: [],
    summary: 'host names that browsers may use, besides localhost and IP addresses; *: any',
    live: true,
  }),
  'http-cors-origins': effective(names('<origins>', 'origins such as https://app.example'), {
    default: [],
    summary: 'origins allowed to call the API from a browser; *: any (not advised with a password)',
    live: true,
  }),
  'http-api': effective(oneOf(AUTO, 'read-write', 'read-only', 'off'), {
    default: AUTO,
    summary:
      'HTTP access to keys and channels: read-write, read-only or off; auto: read-write with a password or on a given port, else none',
    live: true,
  }),
  'http-writes': effective(boolean(), {
    default: false,
    summary: "allow writes from the dashboard's key browser and command box, as far as http-api does",
    live: true,
  }),
  'http-chat': effective(boolean(), {
    default: true,
    summary: 'serve a chat room at /chat; needs writes through http-api',
    live: true,
  }),
  'http-body-limit': effective(memory(1024), {
    default: 16 * MIB,
    summary: 'maximum size of a value in a request',
    live: true,
  }),
  'http-json-limit': effective(memory(1024, JSON_MAX), {
    default: MIB,
    summary: 'maximum size of a JSON request body',
    live: true,
  }),
  'http-batch-limit': effective(integer(1, 1_000_000), {
    default: 1000,
    summary: 'maximum operations or commands per request, and channels and patterns per connection',
    unit: 'n',
    live: true,
  }),
  'http-header-limit': effective(memory(1024, MIB), {
    default: 16 * 1024,
    summary: "maximum size of a request's headers",
  }),
  'http-header-timeout': effective(integer(1, INT_MAX), {
    default: 10,
    summary: "time limit for receiving a request's headers",
    unit: 'seconds',
  }),
  'http-request-timeout': effective(integer(1, INT_MAX), {
    default: 60,
    summary: 'time limit for receiving a whole request',
    unit: 'seconds',
  }),
  'http-keep-alive': effective(integer(1, INT_MAX), {
    default: 60,
    summary: 'how long an idle connection is kept open',
    unit: 'seconds',
  }),
  'http-heartbeat': effective(integer(1, INT_MAX), {
    default: 15,
    summary: 'interval between heartbeats to subscribers; a WebSocket that has not answered the last one is closed',
    unit: 'seconds',
    live: true,
  }),
  'http-max-connections': effective(integer(1, INT_MAX), {
    default: 1000,
    summary: 'maximum concurrent HTTP connections; further ones get status 503',
    unit: 'n',
  }),
};
