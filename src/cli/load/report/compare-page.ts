/** Two runs compared: as an HTML report of its own, or as a section of one. */
import { type Comparison, compareResults, type Verdict } from '../result/differences.js';
import { decodeHistogram } from '../result/histogram.js';
import type { LoadResult, SeriesPoint } from '../result/result.js';
import { metricText, NOISE_NOTE, VERDICTS } from '../show/compare.js';
import { durationText, ratioText } from '../show/numbers.js';
import { latencyMeaning, machinePairs, type Pair, serverText, settingsPairs } from '../show/settings.js';
import { latencyByPercentile, latencyOverTime, linesOver, throughputOverTime } from './chart-kinds.js';
import type { Chart, Line } from './page/chart.js';
import { type Html, html } from './page/html.js';
import { figures, pageText } from './page/shell.js';
import { achieved, latencyAt, percentileCurve } from './run-charts.js';
import { badge } from './run-notices.js';
import { commandBox, dateText, notices, table } from './tables.js';

export function comparePage(before: LoadResult, after: LoadResult): string {
  const comparison = compareResults(before, after);
  const charts = compareCharts(before, after);
  return pageText({
    title: `Two load tests of ${after.settings.target}`,
    charts,
    header: html`<h1>Before and after: ${after.settings.target}</h1>${runLines('Before', before)}${runLines('After', after)}
${caveats(comparison)}`,
    body: html`<h2>Differences</h2>${differencesTable(comparison)}${noiseNote(before, after)}
<h2>Charts</h2>${figures(charts)}
<h2>Settings</h2>${sideBySide('Settings', settingsPairs(before.settings), settingsPairs(after.settings))}
<h2>Machines</h2>${sideBySide('Machines', machinePairs(before.machine), machinePairs(after.machine))}`,
    footer: html`<p>Made by ringshard load compare. The page is complete in itself and asks no network.</p>`,
  });
}

/** The comparison with `--baseline`, within the page of the later run. */
export function baselineSection(before: LoadResult, after: LoadResult, charts: readonly Chart[]): Html {
  const comparison = compareResults(before, after);
  return html`<h2>Against the earlier run</h2>${runLines('Before', before)}${caveats(comparison)}
${differencesTable(comparison)}${noiseNote(before, after)}${figures(charts)}`;
}

function runLines(name: string, result: LoadResult): Html {
  const { settings, startedAt, seconds: length } = result;
  return html`<p class="lead"><strong>${name}</strong> ${badge(result)} ${serverText(result)}, ${settings.load}, ${dateText(startedAt)}, ${durationText(length)} measured</p>${commandBox(result)}`;
}

function caveats({ remarks }: Comparison): Html {
  return notices(remarks.length === 0 ? [] : [{ mood: 'warn', title: 'To be compared with care', lines: remarks }]);
}

function noiseNote(...results: readonly LoadResult[]): Html {
  const meanings = new Set(results.map(({ settings }) => latencyMeaning(settings)));
  return html`<p class="note">${NOISE_NOTE} Latency: ${[...meanings].join('; ')}.</p>`;
}

const MOODS: { readonly [verdict in Verdict]: string } = {
  better: 'good',
  worse: 'bad',
  noise: '',
  uneven: '',
  unknown: '',
};

function differencesTable({ differences }: Comparison): Html {
  const columns = ['', 'before', 'after', 'ratio', 'verdict'].map((name) => ({ name }));
  const rows = differences.map(({ name, unit, before, after, ratio, verdict }) => ({
    cells: [
      name,
      metricText(unit, before),
      metricText(unit, after),
      ratioText(ratio),
      html`<span class="${MOODS[verdict]}">${VERDICTS[verdict]}</span>`,
    ],
  }));
  return table('Differences', columns, rows);
}

function sideBySide(caption: string, before: readonly Pair[], after: readonly Pair[]): Html {
  const columns = [{ name: '' }, { name: 'before', words: 'long' as const }, { name: 'after', words: 'long' as const }];
  const rows = before.map(([name, text], at) => {
    const other = after[at]?.[1] ?? '';
    return { cells: [name, text, other === text ? other : html`<strong class="warn">${other}</strong>`] };
  });
  return table(caption, columns, rows);
}

export function compareCharts(before: LoadResult, after: LoadResult): Chart[] {
  const runs = [
    { label: 'before', colour: 'grey', result: before },
    { label: 'after', colour: 'blue', result: after },
  ] as const;
  // Two runs' seconds end a few milliseconds apart, and a line has a gap at each x that only the other one has.
  const overlay = (yOf: (point: SeriesPoint) => number | undefined): Line[] =>
    runs.map(({ label, colour, result }) => linesOver(result.series, (_, second) => second + 1)(label, colour, yOf));
  const curves = runs.flatMap(({ label, colour, result: { totals } }): Line[] => {
    if (totals.succeeded === 0) return [];
    return [{ label, colour, form: 'line', ...percentileCurve(decodeHistogram(totals.latency.histogram)) }];
  });
  return [
    latencyByPercentile('All operations together', curves),
    throughputOverTime('Successful replies a second.', overlay(achieved)),
    latencyOverTime('median', 'p50', 'p50', overlay(latencyAt('p50'))),
    latencyOverTime('tail', 'p99', 'p99', overlay(latencyAt('p99'))),
  ];
}
