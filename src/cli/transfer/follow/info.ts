/** Reads the source's position from INFO. */
import type { Dialer } from '../../shared/dialer.js';
import type { Address } from '../address.js';
import { Link } from '../link.js';
import { LinkLost, type Position } from '../primary-link.js';

/** Asks the source where its stream ends. That takes a second connection, because a replica's gets no replies. */
export class SourceInfo {
  readonly #open: () => Promise<Link>;
  #link: Link | undefined;

  constructor(address: Address, dialer: Dialer) {
    this.#open = () => Link.open(address, dialer);
  }

  async position(): Promise<Position> {
    // The source may have closed an idle connection.
    const info = await this.#ask().catch(() => this.#ask());
    if (info.get('master_link_status') === 'down') throw new LinkLost('the source has lost its own primary');
    const offset = Number(info.get('master_repl_offset'));
    if (Number.isNaN(offset)) throw new Error('the source does not report its replication offset');
    return { id: info.get('master_replid') ?? '', offset };
  }

  server(): Promise<ReadonlyMap<string, string>> {
    return this.#ask('server');
  }

  async #ask(section = 'replication'): Promise<ReadonlyMap<string, string>> {
    try {
      this.#link ??= await this.#open();
      return await this.#link.info(section);
    } catch (error) {
      this.close();
      throw new LinkLost((error as Error).message);
    }
  }

  close(): void {
    this.#link?.close();
    this.#link = undefined;
  }
}
