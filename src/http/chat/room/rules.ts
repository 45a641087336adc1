/** Validation of room names, user names and messages. */
export const MAX_NAME_LENGTH = 24;
export const MAX_TEXT_LENGTH = 1000;
const MAX_LINES = 20;
export const MAX_ROOM_LENGTH = 32;

/** An error whose message is shown to the user. */
export class ChatError extends Error {
  override readonly name = 'ChatError';
}

/** Normalises a room name. Throws a `ChatError` if it is invalid. */
export function roomOf(text: string): string {
  const room = text.trim().toLowerCase();
  if (/^[a-z0-9][a-z0-9-]*$/.test(room) && room.length <= MAX_ROOM_LENGTH) return room;
  throw new ChatError(`a room's name is made of a-z, 0-9 and -, at most ${MAX_ROOM_LENGTH} of them`);
}

/** Normalises a user name. Throws a `ChatError` if it is invalid. */
export function nameOf(text: string): string {
  const name = text.normalize('NFC').trim().replace(/\s+/g, ' ');
  if (/^[\p{L}\p{N}][\p{L}\p{M}\p{N} ._-]*$/u.test(name) && lengthOf(name) <= MAX_NAME_LENGTH) return name;
  throw new ChatError(`a name is made of letters, digits, spaces and . _ -, at most ${MAX_NAME_LENGTH} of them`);
}

/** The canonical form in which names are compared. */
export function identityOf(name: string): string {
  return name.normalize('NFKC').toLowerCase();
}

/**
 * Sanitises a message, or throws a `ChatError` if it is invalid. Control characters other than line breaks, and
 * bidirectional overrides, become spaces, because they could alter the text displayed around the message.
 */
export function textOf(text: string): string {
  const clean = text
    .replace(/\r\n/g, '\n')
    .replace(/(?!\n)[\p{Cc}\u2028\u2029\u202a-\u202e\u2066-\u2069]/gu, ' ')
    .trim();
  if (clean === '') throw new ChatError('the message is empty');
  const length = lengthOf(clean);
  if (length > MAX_TEXT_LENGTH)
    throw new ChatError(`the message has ${length} characters, and at most ${MAX_TEXT_LENGTH} are allowed`);
  if (clean.split('\n').length > MAX_LINES) throw new ChatError(`a message has at most ${MAX_LINES} lines`);
  return clean;
}

function lengthOf(text: string): number {
  return [...text].length;
}
