/** GET and HEAD of a module value that has no form in HTTP, such as a Bloom filter: only headers describe it. */
import { isModuleType } from '../../config/commands/module-types.js';
import { sendEmpty } from '../send.js';
import { isNotModified } from './etag.js';
import type { KeyRequest } from './key-request.js';
import { checkPageParameters } from './page.js';

/** Returns false, without a response, if the key has no module value. */
export async function getModuleValue({ req, res, client, key, query }: KeyRequest): Promise<boolean> {
  const [type, ttlMs] = await Promise.all([client.call(['TYPE', key]), client.call(['PTTL', key])]);
  if (!isModuleType(String(type))) return false;
  checkPageParameters(query, String(type));
  const headers: Record<string, string> = {
    'Cache-Control': 'no-cache',
    Vary: 'Origin',
    'Ringshard-Type': String(type),
  };
  if ((ttlMs as number) >= 0) headers['Ringshard-TTL'] = ((ttlMs as number) / 1000).toFixed(3);
  sendEmpty(res, isNotModified(req, undefined) ? 304 : 204, headers);
  return true;
}
