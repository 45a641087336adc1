/** A connection from the generator to the server, over TCP (tcp-link.ts) or UDP (udp-link.ts). */
export interface Link {
  readonly number: number;
  open(): void;
  /** Sends the requests that the engine has queued for it. */
  flush(): void;
  /** Closes without reconnecting. */
  close(): void;
  /** Fails the in-flight requests with reason `why` (FAIL_...) and reconnects. */
  abandon(why: number): void;
}

/** Callbacks from a link to its owner. */
export interface LinkOwner {
  /** Microseconds since the run began. */
  time(): number;
  /** The engine has processed a read, or backpressure has ended. */
  onReceived(link: Link): void;
  /** The link is ready for requests. */
  onOpen(link: Link): void;
  /** The connection attempt or the handshake has failed. */
  onRefused(link: Link, error: NodeJS.ErrnoException): void;
  /** An open link closed unexpectedly, with `requests` unanswered. */
  onLost(link: Link, error: NodeJS.ErrnoException, requests: number): void;
  /** A protocol error, already reported by the engine, left `requests` unanswered. */
  onBroken(link: Link, requests: number): void;
}
