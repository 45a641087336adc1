/** Options for the memcached protocols over TCP and UDP. */

import { addresses } from '../types/bind.js';
import { integer, memory, UINT_MAX } from '../types/number.js';
import { ANY, AUTO, portOr } from '../types/port.js';
import { boolean } from '../types/text.js';
import { effective } from './option.js';

export const MEMCACHED = {
  'memcached-port': effective(portOr(AUTO, ANY), {
    default: AUTO,
    summary:
      'TCP port for the memcached protocols; 0: none; auto: 11211, or none if that is taken or port is off; any: a free one',
  }),
  'memcached-udp-port': effective(portOr(AUTO, ANY), {
    default: AUTO,
    summary:
      'UDP port for the memcached protocols; 0: none; auto: that of memcached-port, or none where it is taken; any: a free one',
  }),
  'udp-bind': effective(addresses(), {
    default: ['127.0.0.1', '-::1'],
    summary: 'addresses to serve UDP on; remote clients also need protected-mode no',
  }),
  'udp-reply-factor': effective(integer(1, 1000), {
    default: 3,
    summary: 'maximum ratio of UDP reply size to request size for an unverified address',
    unit: 'n',
    live: true,
  }),
  'udp-rate': effective(integer(0, UINT_MAX), {
    default: 1000,
    summary: 'UDP requests per second from an address not verified by a TCP connection; 0: no limit',
    unit: 'n',
    live: true,
  }),
  'udp-trust-loopback': effective(boolean(), {
    default: true,
    summary: 'treat loopback addresses, which cannot be spoofed from outside, as verified',
    live: true,
  }),
  'memcached-item-size-max': effective(memory(1024, 128 * 1024 ** 2), {
    default: 1024 ** 2,
    summary: 'largest item that the memcached protocols may store, as memcached counts it',
    live: true,
  }),
  'memcached-flush-all': effective(boolean(), {
    default: true,
    summary: 'whether clients of the memcached protocols may flush_all',
    live: true,
  }),
};
