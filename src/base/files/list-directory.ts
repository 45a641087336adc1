/** Lists a data directory without what operating systems and file servers put into any directory. */
import { readdirSync } from 'node:fs';

/**
 * Hidden names include `.DS_Store`, `._NAME` and `.nfs...`. One with a digit after the dot is listed: it may stand for a
 * numbered file that iCloud has moved away or rsync is still copying, and the data would be incomplete without that.
 */
const CLUTTER =
  /^\.\D|^(lost\+found|(eh)?thumbs\.db|desktop\.ini|\$recycle\.bin|system volume information|icon\r|@eadir|#(recycle|snapshot))$/i;

export function listDirectory(path: string): string[] {
  return readdirSync(path).filter((name) => !CLUTTER.test(name));
}
