/** A bulk string of RESP. The text has one byte per character. */
export const bulk = (text: string): string => `$${text.length}\r\n${text}\r\n`;
