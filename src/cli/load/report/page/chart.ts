/** Chart descriptions as plain data. src/cli/load/report/browser draws them. */

/** Number format of an axis and the legend. Latencies are microseconds; shares range from 0 to 1. */
export type Unit = 'latency' | 'rate' | 'share' | 'seconds' | 'count' | 'percentile';

/** CSS variables in the report's style sheet. */
export type Colour = 'blue' | 'amber' | 'red' | 'grey' | 'violet' | 'green';

export interface LineStyle {
  readonly label: string;
  readonly colour: Colour;
  /** Dashes are for a model or the offered rate. */
  readonly form: 'points' | 'line' | 'dashes';
  readonly fill?: boolean | undefined;
}

export interface Line extends LineStyle {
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

export interface Axis {
  readonly label: string;
  readonly unit: Unit;
  readonly log?: boolean;
}

export interface Chart {
  readonly id: string;
  readonly title: string;
  /** A one-sentence caption, also used for screen readers. */
  readonly note: string;
  readonly x: Axis;
  readonly y: Axis;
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
  readonly x: number[];
  readonly y: (number | null)[][];
}

export function align(lines: readonly Line[], log: boolean): Aligned {
  const x = [...new Set(lines.flatMap((line) => line.x))].sort((a, b) => a - b);
  const y = lines.map((line) => {
    const at = new Map(line.x.map((value, index) => [value, line.y[index]]));
    return x.map((value) => drawable(at.get(value), log));
  });
  return { x, y };
}

/** A chart as the JSON that the page's script reads. */
export interface Drawing extends Required<Pick<Chart, 'id' | 'x' | 'y' | 'marks' | 'reach'>> {
  readonly group: string | undefined;
  readonly lines: readonly LineStyle[];
  readonly data: Aligned;
}

export function drawingOf({ id, x, y, lines, marks = [], reach = [], group }: Chart): Drawing {
  return {
    id,
    x,
    y,
    marks,
    reach,
    group,
    lines: lines.map(({ label, colour, form, fill }) => ({ label, colour, form, fill })),
    data: align(lines, y.log === true),
  };
}

/** A logarithmic axis has no zero. */
function drawable(value: number | undefined, log: boolean): number | null {
  return value === undefined || !Number.isFinite(value) || (log && value <= 0) ? null : value;
}
