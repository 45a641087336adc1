/** Redis's client and scripting options: accepted, without effect. */

import { integer, UINT_MAX } from '../../types/number.js';
import { boolean, oneOf, text } from '../../types/text.js';
import { accepted, onlyDefault } from '../option.js';

export const CLIENTS = {
  'bind-source-addr': accepted(text(), ''),
  'socket-mark-id': onlyDefault(integer(0, UINT_MAX), 0, 'sockets cannot be marked', { fixed: true }),
  'max-new-connections-per-cycle': accepted(integer(1, 1000), 10),
  'max-new-tls-connections-per-cycle': accepted(integer(1, 1000), 1),
  'client-default-resp': onlyDefault(integer(2, 3), 2, 'clients must ask for RESP3 with HELLO', {
    fixed: true,
    hidden: true,
  }),
  'lua-enable-deprecated-api': accepted(boolean(), false, { fixed: true, hidden: true }),
  'enable-module-command': accepted(oneOf('no', 'yes', 'local'), 'no', { fixed: true }),
};
