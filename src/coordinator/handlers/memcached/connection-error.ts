/** The error line for a rejected memcached connection. */
import { TOO_MANY_CLIENTS } from '../../../acceptor/clients/clients.js';

/** Translates a RESP error, using memcached's own message where it has one. */
export function connectionErrorText(error: string): string {
  return error === TOO_MANY_CLIENTS ? 'ERROR Too many open connections\r\n' : `SERVER_ERROR ${error}\r\n`;
}
