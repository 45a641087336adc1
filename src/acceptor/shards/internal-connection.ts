/** Connection number of the acceptor's own requests: no client has it. */
export const INTERNAL = 0;
