/** The status, errors and warnings at the top of a run's HTML report. */
import type { LoadResult } from '../result/result.js';
import { unsteadiness } from '../result/steadiness.js';
import { durationText, plural } from '../show/numbers.js';
import { measuredText } from '../show/objective.js';
import { type Html, html } from './page/html.js';
import type { Notice } from './tables.js';

/** The run's status badge. */
export function badge({ end, totals, generator, verification, objectives }: LoadResult): Html {
  if (end === 'failed') return html`<span class="badge bad">failed</span>`;
  if (totals.succeeded === 0) return html`<span class="badge bad">no successful reply</span>`;
  if (!generator.valid) return html`<span class="badge bad">invalid</span>`;
  if (verification?.passed === false) return html`<span class="badge bad">wrong replies</span>`;
  if (objectives.some(({ met }) => !met)) return html`<span class="badge bad">objective missed</span>`;
  if (end === 'interrupted') return html`<span class="badge warn">interrupted</span>`;
  return html`<span class="badge good">${objectives.length === 0 ? 'complete' : 'objectives met'}</span>`;
}

export function runNotices(result: LoadResult): Notice[] {
  const { end, failure, totals, generator, verification, objectives, seconds } = result;
  const list: Notice[] = [];
  const bad = (title: string, lines: readonly string[]) => list.push({ mood: 'bad', title, lines });
  const warn = (title: string, lines: readonly string[]) => list.push({ mood: 'warn', title, lines });
  if (end === 'failed') {
    const figures =
      totals.succeeded > 0 ? [`The figures are of the ${durationText(seconds)} before; they are no result.`] : [];
    bad('The run failed', [failure ?? 'It could not go on.', ...figures]);
  }
  if (totals.succeeded === 0) bad('There is no successful reply', [`${plural(totals.failed, 'request')} failed.`]);
  if (!generator.valid)
    bad('The run is invalid: its figures tell more of the generator than of the server', generator.warnings);
  if (verification?.passed === false)
    bad('Verification failed', ['The server gave replies that are not right, or none.']);
  const missed = objectives.filter(({ met }) => !met);
  if (missed.length > 0) {
    bad(
      missed.length === 1 ? 'An objective was missed' : `${missed.length} objectives were missed`,
      missed.map((objective) => `${objective.text}: measured ${measuredText(objective, totals)}`),
    );
  }
  if (result.trace?.warnings?.length) warn('The replay differs from the recording', result.trace.warnings);
  if (generator.valid && generator.warnings.length > 0) warn('The generator gives a warning', generator.warnings);
  const unsteady = unsteadiness(result);
  if (unsteady.length > 0)
    warn('The run was not steady: try a longer warm-up, a lower rate or a quieter machine', unsteady);
  if (end === 'interrupted') warn(`The run was interrupted after ${durationText(seconds)}`, []);
  return list;
}
