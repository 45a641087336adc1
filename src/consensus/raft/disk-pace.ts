/** How long this node's disk takes, in ticks. slow-disk.ts acts on it. */
export class DiskPace {
  /** Ticks for which appends have waited without any being completed. */
  stalledTicks = 0;
  /** The log's last index at the first of those ticks. */
  stalledIndex = 0;
  /** Leader: of those ticks, the last ones, in which enough other voters for an election had that entry. */
  outrunTicks = 0;
  /** The sequence of the append with the latest term or vote; 0 once that is durable. */
  voteSequence = 0;
  /** The tick since which a term or vote has waited for the disk. */
  voteSince = 0;
  /** An estimate of the time that a vote takes to become durable. */
  voteTicks = 0;

  noteVote(sequence: number, tick: number): void {
    if (this.voteSequence === 0) this.voteSince = tick;
    this.voteSequence = sequence;
  }
}
