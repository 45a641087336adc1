/** The part that all TLS ports share. */
import type { Tls } from './tls.js';

export interface TlsParts {
  readonly tls: Tls;
}
