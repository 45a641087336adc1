/** A chat room built on ordinary commands, independent of the client library. Used by /chat and examples/chat. */
export { eventOf } from './events.js';
export { movesBetween } from './people.js';
export { RateLimit } from './rate.js';
export { type Call, Room, roomsInUse, Unannounced } from './room.js';
export { ChatError, MAX_NAME_LENGTH, MAX_ROOM_LENGTH, MAX_TEXT_LENGTH, nameOf, roomOf } from './rules.js';
export { RENEW_MS, Seat } from './seat.js';
