/** The events on a room's channel. Any client can publish there, so they are validated like user input. */
import { nameOf, textOf } from './rules.js';

/** One message; `n` counts up from 1 in each room, `at` is in milliseconds since 1970. */
export interface ChatMessage {
  readonly type: 'message';
  readonly n: number;
  readonly name: string;
  readonly text: string;
  readonly at: number;
}

/** A join or a leave. */
interface Move {
  readonly type: 'joined' | 'left';
  readonly name: string;
}

export type ChatEvent = ChatMessage | Move;

/** Parses an event. Returns undefined if it is malformed or invalid. */
export function eventOf(json: string): ChatEvent | undefined {
  try {
    const { type, n, name, text, at } = JSON.parse(json) as Record<string, unknown>;
    if (typeof name !== 'string' || nameOf(name) !== name) return undefined;
    if (type === 'joined' || type === 'left') return { type, name };
    if (type !== 'message' || typeof text !== 'string' || textOf(text) !== text) return undefined;
    const isNumbered = Number.isSafeInteger(n) && (n as number) > 0;
    // The range of a Date.
    const isDated = Number.isSafeInteger(at) && Math.abs(at as number) <= 8.64e15;
    return isNumbered && isDated ? { type, n: n as number, name, text, at: at as number } : undefined;
  } catch {
    return undefined;
  }
}

export function messageOf(json: string): ChatMessage | undefined {
  const event = eventOf(json);
  return event?.type === 'message' ? event : undefined;
}
