/** The context of a client's request. A class, because an object literal with getters takes a microsecond to build. */

import type { Client } from '../../acceptor/clients/client.js';
import type { CommandContext } from '../../acceptor/clients/handler.js';
import type { Connection } from '../../acceptor/connection/connection.js';
import type { AcceptorRequest } from '../../acceptor/turn/acceptor-requests.js';
import type { Spelled } from '../../config/commands/spelling.js';
import type { Command } from '../../config/commands/table.js';
import { textOfBytes } from '../../config/index.js';

export type ResolvedRequest = Pick<AcceptorRequest, 'args' | 'words' | 'frame'> & Spelled;

export class RequestContext<Parts> implements CommandContext<Parts> {
  readonly server: Parts;
  readonly client: Client;
  readonly connection: Connection;
  readonly command: Command;
  readonly frame: number | undefined;
  isQueued = false;
  readonly #request: ResolvedRequest;
  #words: readonly string[] | undefined;

  constructor(server: Parts, client: Client, command: Command, request: ResolvedRequest) {
    this.server = server;
    this.client = client;
    this.connection = client.connection;
    this.command = command;
    this.frame = request.frame;
    this.#request = request;
    this.#words = request.words;
  }

  get args(): readonly Uint8Array[] {
    return this.#request.args;
  }

  get spelling(): number | undefined {
    return this.#request.spelling;
  }

  get subcommandWord(): Uint8Array | undefined {
    return this.#request.subcommandWord;
  }

  /** Decoded lazily: an MSET may carry many long values that are never needed as strings. */
  get words(): readonly string[] {
    this.#words ??= this.args.map(textOfBytes);
    return this.#words;
  }
}
