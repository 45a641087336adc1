import { TOO_MANY_CLIENTS } from '../clients/clients.js';

/** What a connection that may not come in is told, in memcached's words where it has some. */
export function refusalText(error: string): string {
  return error === TOO_MANY_CLIENTS ? 'ERROR Too many open connections\r\n' : `SERVER_ERROR ${error}\r\n`;
}
