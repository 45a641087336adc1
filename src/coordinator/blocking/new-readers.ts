/**
 * The XREADs with BLOCK and `$` that wait for a read index before their first attempt. That takes a round trip, which
 * all other requests must not wait for. But `$` stands for the stream's last ID at that attempt, so a reader never gets
 * the entry of a write that has overtaken it. Therefore writes to a waited key become calls meanwhile, and are queued
 * behind these readers (blocking.ts).
 */
export class NewReaders {
  /** Set while there are any. Resolves when they are queued. */
  queued: Promise<void> | undefined;

  /** `queued` resolves when the newest reader is queued. Read indexes come in order, so the others are queued by then. */
  noteDelayed(queued: Promise<void>): void {
    this.queued = queued;
    void queued.then(() => {
      if (this.queued === queued) this.queued = undefined;
    });
  }
}
