/** The frame types of Raft messages. The numbers are fixed within a protocol version. */
import type { Message } from '../raft/message.js';
import {
  ALIVE,
  CHALLENGE,
  CONTROL,
  FORWARD,
  HELLO,
  HELLO_MAX,
  LARGE_MAX,
  MESSAGE_BASE,
  PROGRESS,
  PROOF,
  REFUSAL,
  SMALL_MAX,
} from './frame.js';

export const MESSAGE_TYPES = [
  'pre-vote',
  'pre-vote-reply',
  'vote',
  'vote-reply',
  'append',
  'append-reply',
  'heartbeat',
  'heartbeat-reply',
  'snapshot',
  'snapshot-reply',
  'timeout-now',
  'transfer',
  'read-index',
  'read-index-reply',
  // Sent only from feature level 9 on.
  'lease-request',
  'lease-grant',
  'lease-revoke',
  'lease-release',
] as const satisfies readonly Message['type'][];

const NUMBERS = new Map<Message['type'], number>(MESSAGE_TYPES.map((type, i) => [type, MESSAGE_BASE + i]));

export const APPEND: number = frameTypeOf('append');
const SNAPSHOT = frameTypeOf('snapshot');

export function frameTypeOf(type: Message['type']): number {
  return NUMBERS.get(type) as number;
}

/** Whether a message overtakes data. An empty append and a timeout-now rely on the entries before them. */
export function isUrgent({ type }: Message): boolean {
  return type !== 'append' && type !== 'snapshot' && type !== 'timeout-now';
}

/** The maximum body size of a frame type; -1 for an unknown type. */
export function bodyMax(type: number): number {
  switch (type) {
    case HELLO:
    case REFUSAL:
      return HELLO_MAX;
    case ALIVE:
      return 0;
    case CHALLENGE:
    case PROOF:
    case PROGRESS:
      return SMALL_MAX;
    case FORWARD:
    case CONTROL:
    case APPEND:
    case SNAPSHOT:
      return LARGE_MAX;
    default:
      return MESSAGE_TYPES[type - MESSAGE_BASE] === undefined ? -1 : SMALL_MAX;
  }
}
