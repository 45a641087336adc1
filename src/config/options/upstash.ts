/** Options for Upstash's REST protocol. */

import { ANY, portOr } from '../types/port.js';
import { text } from '../types/text.js';
import { effective } from './option.js';

/** A token travels in a header. */
const token = text(/^[!-~]*$/, 'printable ASCII without spaces', '<token>');

export const UPSTASH = {
  'upstash-port': effective(portOr(ANY), {
    default: 0,
    summary: "port for Upstash's REST protocol, on the addresses of http-bind; needs a token; 0: none; any: a free one",
  }),
  'upstash-token': effective(token, {
    default: '',
    summary: 'token with the rights of the default user; prefer a file (RINGSHARD_UPSTASH_TOKEN_FILE)',
    live: true,
    secret: true,
  }),
  'upstash-readonly-token': effective(token, {
    default: '',
    summary: 'token that may only read keys and subscribe',
    live: true,
    secret: true,
  }),
};
