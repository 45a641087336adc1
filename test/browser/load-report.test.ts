/** The load generator's HTML report in a browser. */
import { expect, it } from 'vitest';
import { runPage } from '../../src/cli/load/report/index.js';
import { describeBrowser, takePicture, useBrowser } from '../support/browser.js';
import { auditPage } from '../support/page-audit.js';
import { sampleWithBaseline } from '../unit/cli/load/report/sample-pages.js';

describeBrowser('the load report', () => {
  const browser = useBrowser();

  it('shows the server, the command, the verdicts and the earlier run, and passes the audit', async () => {
    const { page } = await browser.visit('about:blank');
    await page.setContent(runPage(...sampleWithBaseline()));
    expect(await page.locator('header').innerText()).toMatch(
      /^Load test of ringshard 0\.1\.0 at .*--baseline before\.json.*objective was missed\s+p99<2ms.*not steady/s,
    );
    expect(await page.getByLabel('Objectives').innerText()).toMatch(/p99<2ms.*missed\s+errors<1%.*met/s);
    expect(await page.locator('main').innerText()).toMatch(/Against the earlier run.*Redis 7\.0\.15.*ratio/s);
    await expect.poll(() => page.locator('.plot[id^=both-] canvas').count()).toBe(4);
    const legend = page.locator('#throughput .u-series', { hasText: 'achieved' });
    await legend.getByRole('button').press('ArrowRight');
    expect(await legend.innerText()).toContain('k/s');
    await legend.getByRole('button').press('Enter');
    expect(await legend.getAttribute('class')).toContain('u-off');
    await legend.getByRole('button').press('Enter');
    expect(await auditPage(page, (form) => takePicture(page, `report-${form}`))).toEqual([]);
  });
});
