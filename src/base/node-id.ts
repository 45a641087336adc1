/** The rule for the name of a node, which options, the join protocol and Raft all check. */
export const NODE_ID_EXPECTED = '1 to 40 characters of A-Z a-z 0-9 . _ : -';

export function isNodeId(id: string): boolean {
  return /^[A-Za-z0-9._:-]{1,40}$/.test(id);
}
