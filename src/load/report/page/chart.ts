/** Chart descriptions as plain data. script.ts draws them in the browser. */

/** Number format of an axis and the legend. Latencies are microseconds; shares range from 0 to 1. */
type Unit = 'latency' | 'rate' | 'share' | 'seconds' | 'count' | 'percentile';

/** CSS variables in style.ts. */
export type Colour = 'blue' | 'amber' | 'red' | 'grey' | 'violet' | 'green';

export interface Line {
  readonly label: string;
  readonly colour: Colour;
  /** Dashes are for a model or the offered rate. */
  readonly form: 'points' | 'line' | 'dashes';
  readonly fill?: boolean;
  readonly x: readonly number[];
  readonly y: readonly (number | undefined)[];
}

/** A labelled vertical line. */
export interface Mark {
  readonly x: number;
  readonly label: string;
  readonly colour: Colour;
  /** Put the label at the bottom, clear of the curves. */
  readonly low?: boolean;
}

export interface Chart {
  readonly id: string;
  readonly title: string;
  /** A one-sentence caption, also used for screen readers. */
  readonly note: string;
  readonly x: { readonly label: string; readonly unit: Unit };
  readonly y: { readonly label: string; readonly unit: Unit; readonly log: boolean };
  readonly lines: readonly Line[];
  readonly marks?: readonly Mark[];
  /** Extra values that the x axis must include. */
  readonly reach?: readonly number[];
  /** Charts of a group share the cursor. */
  readonly group?: string;
  readonly wide?: boolean;
  /** Text shown if there is no data. */
  readonly empty?: string;
}

/** uPlot's data format: one ascending x array for all lines, with null where a line has no point. */
export interface Aligned {
  readonly x: readonly number[];
  readonly y: readonly (readonly (number | null)[])[];
}

export function align(lines: readonly Line[], log: boolean): Aligned {
  const x = [...new Set(lines.flatMap((line) => line.x))].sort((a, b) => a - b);
  const y = lines.map((line) => {
    const at = new Map(line.x.map((value, index) => [value, line.y[index]]));
    return x.map((value) => drawable(at.get(value), log));
  });
  return { x, y };
}

/** The chart's JSON for script.ts. */
export function drawingOf({ id, x, y, lines, marks = [], reach = [], group }: Chart): object {
  return {
    id,
    x,
    y,
    marks,
    reach,
    group,
    lines: lines.map(({ label, colour, form, fill }) => ({ label, colour, form, fill })),
    data: align(lines, y.log),
  };
}

/** A logarithmic axis has no zero. */
function drawable(value: number | undefined, log: boolean): number | null {
  return value === undefined || !Number.isFinite(value) || (log && value <= 0) ? null : value;
}
