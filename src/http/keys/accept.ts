/** Content negotiation for a value: raw bytes or JSON (RFC 9110, 12.5.1). */
export type Form = 'bytes' | 'json';

const BYTES = 'application/octet-stream';
const JSON_TYPE = 'application/json';

/** Undefined if neither is acceptable. */
export function formOf(accept: string | undefined): Form | undefined {
  if (accept === undefined || accept === '*/*') return 'bytes';
  const named = qualityOf(accept, BYTES);
  // Accepting text/plain counts as accepting bytes, unless bytes have their own quality.
  const bytes = named.precision > 0 ? named.quality : Math.max(named.quality, qualityOf(accept, 'text/plain').quality);
  const json = qualityOf(accept, JSON_TYPE).quality;
  if (bytes === 0 && json === 0) return undefined;
  return json > bytes ? 'json' : 'bytes';
}

export function acceptsJson(accept: string | undefined): boolean {
  return accept === undefined || qualityOf(accept, JSON_TYPE).quality > 0;
}

interface Found {
  readonly quality: number;
  /** Specificity of the matching media range: -1 no match, 0 any type, 1 any subtype, 2 exact. */
  readonly precision: number;
}

function qualityOf(accept: string, type: string): Found {
  const general = `${type.slice(0, type.indexOf('/'))}/*`;
  let best = -1;
  let quality = 0;
  for (const entry of accept.split(',')) {
    const [range = '', ...parameters] = entry.split(';').map((part) => part.trim().toLowerCase());
    const precision = [`*/*`, general, type].indexOf(range);
    if (precision <= best) continue;
    best = precision;
    const q = parameters.find((parameter) => parameter.startsWith('q='));
    quality = q === undefined ? 1 : Number(q.slice(2)) || 0;
  }
  return { quality, precision: best };
}
