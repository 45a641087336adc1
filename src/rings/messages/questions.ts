/** Questions from one node's acceptor to those of all others (replication/peers/peer-questions.ts). */

export interface AskPeers {
  readonly type: 'ask-peers';
  readonly number: number;
  readonly topic: string;
  readonly bytes: Uint8Array;
}

/** Comes before any of the answers. */
interface PeersAsked {
  readonly type: 'peers-asked';
  readonly number: number;
  /** The nodes that the question was sent to. */
  readonly count: number;
}

export interface PeerAsks extends Omit<AskPeers, 'type'> {
  readonly type: 'peer-asks';
  readonly from: string;
}

export interface AnswerPeer {
  readonly type: 'answer-peer';
  readonly to: string;
  readonly number: number;
  readonly bytes: Uint8Array;
}

interface PeerAnswers extends Omit<AnswerPeer, 'type' | 'to'> {
  readonly type: 'peer-answers';
}

export type QuestionNews = PeersAsked | PeerAsks | PeerAnswers;
