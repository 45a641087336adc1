/** The ways in which a tool's request fails. Each message is one line. */
import type { Reply, ReplyError } from '../../acceptor/clients/in-process/reply-parser.js';
import { connectionFailure } from '../shared/connection-failure.js';

/** A retry may succeed. */
export class TransientError extends Error {}

/** The server has answered with an error that a retry would not cure. */
export class Refusal extends Error {}

/** Errors that are expected until a server has started or its name resolves. */
const TRANSIENT_CODES = new Set([
  ...['ECONNREFUSED', 'ECONNRESET', 'EPIPE', 'ETIMEDOUT', 'EHOSTUNREACH', 'ENETUNREACH', 'ENOTFOUND', 'EAI_AGAIN'],
  ...['LOADING', 'NOGUEST'],
]);
const EXCERPT_LENGTH = 40;

/** Here and below, `server` is `host:port`. */
export function socketFailure(server: string, error: NodeJS.ErrnoException): Error {
  const isPlain = /wrong version number|packet length too long/.test(error.message);
  const reason = isPlain ? 'this port does not speak TLS: try redis://' : connectionFailure(error);
  return new (TRANSIENT_CODES.has(error.code ?? '') ? TransientError : Error)(`${server}: ${reason}`);
}

export function refusal(server: string, { code, message }: ReplyError): Error {
  return new (TRANSIENT_CODES.has(code) ? TransientError : Refusal)(`${server}: ${message}`);
}

export function unexpectedReply(server: string, command: string, reply: Reply): Error {
  const shown = Array.isArray(reply) ? `an array of ${reply.length}` : excerpt(String(reply));
  return new Error(`${server}: unexpected reply to ${command}: ${shown}`);
}

export function foreignProtocol(server: string, received: string): Error {
  return new Error(`${server}: the answer ${excerpt(received)} is not in the Redis protocol: is this the Redis port?`);
}

/** The start of the first line, without anything that a terminal would interpret. */
function excerpt(text: string): string {
  const [line = ''] = text.slice(0, EXCERPT_LENGTH).split('\r\n');
  return `'${line.replace(/[^ -~]/g, '?')}'`;
}
