/** Options for the address, role and zone that a cluster node advertises. */

import { integer } from '../types/number.js';
import { oneOf, text } from '../types/text.js';
import { effective } from './option.js';

export const ANNOUNCE = {
  'cluster-announce-ip': effective(text(/^[\x21-\x7e]{0,255}$/, 'an address without blanks', '<address>'), {
    default: '',
    defaultText: 'its address in peers',
    summary: 'address advertised to clients; with join, the peer port listens on it if it is local',
    live: true,
  }),
  'cluster-announce-port': effective(integer(0, 65535), {
    default: 0,
    summary: 'plaintext port advertised to clients; 0: the listening port',
    live: true,
  }),
  'cluster-announce-tls-port': effective(integer(0, 65535), {
    default: 0,
    summary: 'TLS port advertised to clients; 0: the listening port',
    live: true,
  }),
  'cluster-announce-hostname': effective(
    text(/^[A-Za-z0-9.-]{0,255}$/, 'a name of letters, digits, dots and hyphens', '<name>'),
    {
      default: '',
      defaultText: 'none',
      summary: "host name advertised to clients, such as the one in the node's certificate",
      live: true,
    },
  ),
  'cluster-announce-role': effective(oneOf('actual', 'master'), {
    default: 'actual',
    summary: 'master: a follower too calls itself the master, for plain clients that refuse a replica',
    live: true,
  }),
  'cluster-topology': effective(oneOf('shown', 'hidden'), {
    default: 'shown',
    summary: 'hidden: every node looks like a single server, for clients that detect a cluster by themselves',
  }),
  'availability-zone': effective(text(/^[^\r\n]{0,255}$/, 'a name on one line', '<name>'), {
    default: '',
    defaultText: 'none',
    summary: "the node's zone or rack; a partitioned cluster keeps each group's majority out of any one",
    live: true,
  }),
  'cluster-preferred-endpoint-type': effective(oneOf('ip', 'hostname', 'unknown-endpoint'), {
    default: 'ip',
    summary:
      'how nodes are advertised; hostname: cluster-announce-hostname; unknown-endpoint: clients reuse their current host',
    live: true,
  }),
};
