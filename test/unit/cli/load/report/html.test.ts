import { describe, expect, it } from 'vitest';
import { responseAt } from '../../../../../src/cli/load/model/queueing.js';
import { throughputAt } from '../../../../../src/cli/load/model/scalability.js';
import { align } from '../../../../../src/cli/load/report/page/chart.js';
import { html, json } from '../../../../../src/cli/load/report/page/html.js';

describe('HTML', () => {
  it('escapes interpolated values except Html', () => {
    expect(html`<a title="${'"<&\''}">${html`<b>${1}</b>`}${undefined}</a>`.text).toBe(
      '<a title="&#34;&#60;&#38;&#39;"><b>1</b></a>',
    );
    expect(html`${[html`<li>`, html`</li>`]}`.text).toBe('<li></li>');
  });

  it('embeds JSON losslessly, without closing the script element', () => {
    const data = { text: '</script><!-- & \u2028', list: [1, null] };
    const { text } = json(data);
    expect(text).not.toMatch(/[<>&\u2028]/);
    expect(JSON.parse(text)).toEqual(data);
  });
});

describe('charts', () => {
  const line = (x: number[], y: (number | undefined)[]) => ({ label: '', colour: 'blue', form: 'line', x, y }) as const;

  it('have one ascending x for all lines', () => {
    expect(align([line([3, 1], [30, 10]), line([2, 3], [200, undefined])], false)).toEqual({
      x: [1, 2, 3],
      y: [
        [10, null, 30],
        [null, 200, null],
      ],
    });
  });

  it('have no zero on a logarithmic axis, and nothing infinite on any', () => {
    expect(align([line([1, 2], [0, 5])], true).y).toEqual([[null, 5]]);
    expect(align([line([1, 2], [0, Number.POSITIVE_INFINITY])], false).y).toEqual([[0, null]]);
  });

  it('draw the models as they are defined', () => {
    const fit = { lambda: 1000, sigma: 0.1, kappa: 0.01, peakConnections: 9, peakThroughput: 1, rSquared: 1 };
    expect(throughputAt(fit, 1)).toBe(1000);
    expect(throughputAt(fit, 10)).toBeCloseTo(10_000 / (1 + 0.9 + 0.9), 9);
    const queue = { base: 100, wait: 50, capacity: 1000, rSquared: 1 };
    expect(responseAt(queue, 0)).toBe(100);
    expect(responseAt(queue, 500)).toBe(150);
    expect(responseAt(queue, 900)).toBeCloseTo(550, 6);
  });
});
