/** How many files and sockets this process may have open, and has. Node has no call for either. */
import { readdirSync, readFileSync } from 'node:fs';

/** Undefined where there is no limit, or none that can be known. Node itself raises it as far as the system lets it. */
export function openFilesLimit(): number | undefined {
  try {
    return limitIn(readFileSync('/proc/self/limits', 'latin1'));
  } catch {
    return process.platform === 'win32' ? undefined : reportedLimit();
  }
}

/** The limit in force in a text such as /proc/self/limits. */
export function limitIn(text: string): number | undefined {
  const limit = /^Max open files\s+(\d+)/m.exec(text)?.[1];
  return limit === undefined ? undefined : Number(limit);
}

/** Where there is no /proc, such as on macOS. */
function reportedLimit(): number | undefined {
  const report = process.report.getReport() as { userLimits?: { open_files?: { soft?: unknown } } };
  const limit = Number(report.userLimits?.open_files?.soft);
  return Number.isInteger(limit) ? limit : undefined;
}

/** Undefined where that can't be known. */
export function openFiles(): number | undefined {
  try {
    return readdirSync('/dev/fd').length;
  } catch {
    return undefined;
  }
}
