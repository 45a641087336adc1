/** Refusal codes. They are negative so that a function can return one in place of an index. */

export const REFUSED_NOT_LEADER = -1;
/** Leadership is being handed to another node. */
export const REFUSED_TRANSFERRING = -2;
/** Too many proposed bytes are waiting to be applied. */
export const REFUSED_TOO_MUCH = -3;
/** A membership change is under way, or the leader has committed nothing in its term yet. */
export const REFUSED_CHANGE_PENDING = -4;
/** The change is invalid: an unknown node, an existing node, or no voter left. */
export const REFUSED_BAD_CHANGE = -5;
/** The learner is too far behind to become a voter. */
export const REFUSED_NOT_CAUGHT_UP = -6;

export const REFUSALS: Readonly<Record<number, string>> = {
  [REFUSED_NOT_LEADER]: 'not the leader',
  [REFUSED_TRANSFERRING]: 'leadership is being transferred',
  [REFUSED_TOO_MUCH]: 'too many writes are not applied yet',
  [REFUSED_CHANGE_PENDING]: 'a membership change is under way',
  [REFUSED_BAD_CHANGE]: 'no such change of the membership',
  [REFUSED_NOT_CAUGHT_UP]: 'the learner has not caught up yet',
};
