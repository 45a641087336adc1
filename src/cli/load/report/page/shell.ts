/** Fills in the frame of a report (src/cli/load/report/browser), which has its style sheet and script inline. */
import { readFileSync } from 'node:fs';
import { type Chart, drawingOf } from './chart.js';
import { type Html, html, json } from './html.js';

/** The path holds from src and from dist alike. */
const FRAME = readFileSync(new URL('../../../../../dist/browser/report.html', import.meta.url), 'utf8');
/** The slot for JSON is in quotes, so that the frame is valid without it. */
const SLOT = /"?%%(title|header|body|footer|charts)%%"?/g;

export interface Page {
  readonly title: string;
  readonly header: Html;
  readonly body: Html;
  readonly footer: Html;
  /** The charts that `body` has <figure> elements for. */
  readonly charts: readonly Chart[];
}

export function pageText({ title, charts, ...parts }: Page): string {
  const slots = { ...parts, title: html`${title}`, charts: json(charts.filter(hasPoints).map(drawingOf)) };
  return FRAME.replace(SLOT, (_, name: keyof typeof slots) => slots[name].text);
}

/** The element that a chart is drawn into, with its caption. */
function figure(chart: Chart): Html {
  const { id, title, note, wide } = chart;
  const plot = hasPoints(chart)
    ? html`<div class="plot" id="${id}" role="group" aria-label="${title}. ${note}"></div>`
    : html`<div class="plot empty">${chart.empty ?? 'Nothing was measured'}</div>`;
  return html`<figure class="${wide === true ? 'wide' : ''}"><figcaption><h3>${title}</h3><p class="note">${note}</p></figcaption>${plot}</figure>`;
}

export function figures(charts: readonly Chart[]): Html {
  if (!charts.some(hasPoints)) return html`<p class="lead">Nothing was measured.</p>`;
  return html`<div class="charts">${charts.map(figure)}</div>`;
}

function hasPoints({ lines }: Chart): boolean {
  return lines.some(({ y }) => y.some((value) => value !== undefined));
}
