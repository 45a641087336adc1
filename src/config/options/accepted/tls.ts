/** Redis's options for outgoing TLS and the session cache (session tickets are used here): accepted, without effect. */

import { INT_MAX, integer } from '../../types/number.js';
import { boolean, oneOf, text } from '../../types/text.js';
import { accepted } from '../option.js';

export const TLS_BETWEEN_SERVERS = {
  'tls-client-cert-file': accepted(text(), ''),
  'tls-client-key-file': accepted(text(), ''),
  'tls-client-key-file-pass': accepted(text(), '', { secret: true }),
  'tls-replication': accepted(boolean(), false),
  'tls-auth-clients-user': accepted(oneOf('off', 'cn', 'uri'), 'off', {
    refuse: (field) => (field === 'off' ? undefined : 'certificates do not tell here which user a client is'),
  }),
  'tls-session-cache-size': accepted(integer(0, INT_MAX), 20 * 1024),
};
