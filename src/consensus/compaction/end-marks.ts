/**
 * Empty files beside the log's snapshots, which say how a log that is not running compares with the saved file.
 * Modification times cannot say that, since a copy has new ones. Opening the log removes every mark.
 */

/** Begins the name of every mark. */
export const ENDED = 'ended-';
/** The log was switched off after this entry. */
export const endedAt = (index: number): string => `${ENDED}${index}`;
/** The saved file of this name has exactly the log's data. */
export const equalTo = (file: string): string => `${ENDED}${file}-is-equal`;
/** The saved file of this name was written after the log had ended. */
export const replacedBy = (file: string): string => `${ENDED}${file}-is-newer`;
export const isReplacedMark = (name: string): boolean => name.endsWith('-is-newer');
export const isFileMark = (name: string): boolean => isReplacedMark(name) || name.endsWith('-is-equal');
