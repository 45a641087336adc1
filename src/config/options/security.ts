/** Options for authentication and access control. */

import { integer, LONG_MAX } from '../types/number.js';
import { boolean, oneOf, text } from '../types/text.js';
import { wordLines } from '../types/word-lines.js';
import { effective } from './option.js';

const userLines = wordLines({
  kind: 'users',
  placeholder: '<name rules>',
  expects: "a user's name and rules",
  words: [1, Number.POSITIVE_INFINITY],
});

const renames = wordLines({
  kind: 'renames',
  placeholder: '<command "">',
  expects: 'a command and an empty name',
  words: [2, 2],
});

/** Whoever records a handshake can test guesses against it at leisure, so a short secret would be none. */
const peerSecret = text(/^$|^.{16,}$/s, 'at least 16 characters', '<secret>');

export const SECURITY = {
  requirepass: effective(text(undefined, 'a text', '<password>'), {
    default: '',
    summary: 'password that clients must give; prefer a file (RINGSHARD_PASSWORD_FILE)',
    live: true,
    secret: true,
  }),
  masteruser: effective(text(undefined, 'a text', '<name>'), {
    default: '',
    defaultText: 'the default user',
    summary: 'user with which a node without `cluster-secret` logs in to the other groups; it needs all rights',
    alias: 'primaryuser',
    live: true,
    secret: true,
  }),
  masterauth: effective(text(undefined, 'a text', '<password>'), {
    default: '',
    defaultText: '`requirepass`',
    summary: 'password of `masteruser`',
    alias: 'primaryauth',
    live: true,
    secret: true,
  }),
  'cluster-secret': effective(peerSecret, {
    default: '',
    summary: 'secret that nodes prove to each other on the peer port; prefer a file (RINGSHARD_CLUSTER_SECRET_FILE)',
    live: true,
    secret: true,
    writeOnly: true,
  }),
  'cluster-old-secret': effective(peerSecret, {
    default: '',
    summary: 'second secret that is as good as `cluster-secret`, while that is being changed',
    live: true,
    secret: true,
    writeOnly: true,
  }),
  'cluster-secret-optional': effective(boolean(), {
    default: false,
    summary: 'also accept nodes without a secret, while a running cluster is being given one',
    live: true,
    note: (on) => (on ? 'whoever reaches the peer port can act as a node, until this is turned off' : undefined),
  }),
  user: effective(userLines, {
    default: [],
    summary: 'a user and its rules, as for ACL SETUSER; may be repeated',
    secret: true,
    hidden: true,
    unlisted: true,
  }),
  aclfile: effective(text(undefined, 'a path', '<path>'), {
    default: '',
    summary: 'file with a line for each user, which ACL LOAD reads and ACL SAVE writes',
  }),
  'rename-command': effective(renames, {
    default: [],
    defaultText: 'none',
    summary: 'disable a command for all clients and protocols; may be repeated',
    // A command's new name acts as a password.
    secret: true,
    hidden: true,
    unlisted: true,
    note: (lines) => {
      const renamed = lines.filter(([, name]) => name !== '').map(([command]) => command);
      return renamed.length === 0 ? undefined : `no command has another name here: ${renamed.join(', ')} is off`;
    },
  }),
  'acllog-max-len': effective(integer(0, LONG_MAX), {
    default: 128,
    summary: 'entries that ACL LOG keeps',
    live: true,
  }),
  'acl-pubsub-default': effective(oneOf('allchannels', 'resetchannels'), {
    default: 'resetchannels',
    summary: 'whether a new user may use all channels or none',
    live: true,
  }),
  'protected-mode': effective(boolean(), {
    default: true,
    summary: 'without a password, serve only clients on this machine',
    live: true,
  }),
  'enable-debug-command': effective(oneOf('no', 'yes', 'local'), {
    default: 'local',
    summary: 'who may use DEBUG; local: clients on this machine',
  }),
  'enable-protected-configs': effective(oneOf('no', 'yes', 'local'), {
    default: 'no',
    summary: 'who may CONFIG SET dir and dbfilename',
  }),
};
