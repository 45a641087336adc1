/** The socket interface that the acceptor needs. TCP, TLS, Unix socket, UDP and in-process clients implement it. */

export interface ClientSocket {
  readonly remoteAddress?: string | undefined;
  readonly remotePort?: number | undefined;
  readonly localAddress?: string | undefined;
  readonly localPort?: number | undefined;
  /** The Unix socket through which the client came. Such a client has no addresses. */
  readonly path?: string | undefined;
  /** Total bytes written, and the bytes that are still buffered. */
  readonly bytesWritten: number;
  readonly writableLength: number;
  /** Nothing more should be written before 'drain'. */
  readonly writableNeedDrain: boolean;
  /** The client runs in this process: it is trusted, and its connection cannot be lost silently. */
  readonly inProcess?: boolean;
  /** A TLS socket. Its writes never complete synchronously. */
  readonly encrypted?: boolean;
  /** The bytes must not change while `writableLength` counts them. */
  write(bytes: Uint8Array, taken?: () => void): boolean;
  /** Copies `length` bytes from word `index` on, for a socket that would copy them anyway. False: use `write`. */
  writeWords?(words: BigInt64Array, index: number, length: number): boolean;
  end(taken?: () => void): unknown;
  destroy(): unknown;
  destroySoon(): void;
  /** Stops reading from the client until `resume`. */
  pause(): unknown;
  resume(): unknown;
  on(event: 'drain', listener: () => void): unknown;
  /** Writes between `cork` and `uncork` are combined into one. */
  cork?(): void;
  uncork?(): void;
}

/** The part that replies are written to. */
export type OutputSocket = Omit<ClientSocket, 'bytesWritten' | 'pause' | 'resume' | 'on'>;
