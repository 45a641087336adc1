/** Prometheus's text format, version 0.0.4. */
export const METRICS_TYPE = 'text/plain; version=0.0.4; charset=utf-8';

export type Labels = Readonly<Record<string, string | number>>;

export interface Histogram {
  readonly name: string;
  readonly help: string;
  /** In microseconds: the metric's unit, and its lowest and highest bound. */
  readonly unit: number;
  readonly first: number;
  readonly last: number;
}

interface Timed {
  readonly buckets: readonly number[];
  readonly micros: number;
}

export class MetricsText {
  #text = '';
  readonly #known = new Set<string>();

  /** Samples of the same metric must be added consecutively. */
  add(kind: 'gauge' | 'counter', name: string, help: string, value: number, labels: Labels = {}): void {
    this.#describe(kind, name, help);
    this.#sample(name, value, labels);
  }

  /** `buckets` have the upper bounds 1, 1, 2, 4, 8... microseconds. */
  addHistogram({ name, help, unit, first, last }: Histogram, { buckets, micros }: Timed, labels: Labels = {}): void {
    this.#describe('histogram', name, help);
    let count = 0;
    for (const [i, n] of buckets.entries()) {
      count += n;
      const bound = 2 ** (i - 1);
      if (bound < first || bound > last) continue;
      this.#sample(`${name}_bucket`, Math.round(count), { ...labels, le: bound / unit });
    }
    this.#sample(`${name}_bucket`, Math.round(count), { ...labels, le: '+Inf' });
    this.#sample(`${name}_sum`, micros / unit, labels);
    this.#sample(`${name}_count`, Math.round(count), labels);
  }

  #describe(kind: string, name: string, help: string): void {
    if (this.#known.has(name)) return;
    this.#known.add(name);
    this.#text += `# HELP ${name} ${help}\n# TYPE ${name} ${kind}\n`;
  }

  #sample(name: string, value: number, labels: Labels): void {
    const pairs = Object.entries(labels).map(([label, text]) => `${label}="${quoted(String(text))}"`);
    this.#text += `${name}${pairs.length === 0 ? '' : `{${pairs.join(',')}}`} ${numberText(value)}\n`;
  }

  toString(): string {
    return this.#text;
  }
}

function quoted(text: string): string {
  return text.replace(/[\\"\n]/g, (character) => (character === '\n' ? '\\n' : `\\${character}`));
}

function numberText(value: number): string {
  if (Number.isNaN(value)) return 'NaN';
  if (!Number.isFinite(value)) return value > 0 ? '+Inf' : '-Inf';
  return String(value);
}
