/** The connection id reserved for the acceptor's internal requests. */
export const INTERNAL = 0;
