/** The dashboard for someone who comes after an incident: verdict, history, cursors, zoom, and the audit. */
import { expect, it, onTestFinished } from 'vitest';
import { describeBrowser, useBrowser } from '../support/browser.js';
import { recordPoint } from '../support/history.js';
import { startHttpServer } from '../support/http-server.js';
import { auditPage } from '../support/page-audit.js';

describeBrowser('dashboard after an incident', () => {
  const { visit, ignore } = useBrowser();

  it('shows what happened, and never passes old figures for new', async () => {
    const http = await startHttpServer({ maxmemory: '8mb', maxmemoryPolicy: 'noeviction', httpWrites: true });
    onTestFinished(() => http.server.close());
    const client = http.server.client();
    // The time without keys must be some pixels wide.
    await recordPoint(http, 20_000);
    await client.get('missing');
    await Promise.allSettled(Array.from({ length: 200 }, (_, i) => client.set(`k${i}`, Buffer.alloc(60_000))));
    await recordPoint(http);
    await client.call('FLUSHALL');
    await client.set('k', 'v');
    await recordPoint(http, 100_000);

    const { page } = await visit(http.url);
    const shows = (selector: string) => expect.poll(() => page.locator(selector).innerText());
    await shows('#lately').toMatch(/ago: Writes are refused for lack of memory/);
    await shows('#tile-hits').toMatch(/^–\s+no look-ups in 5 s\s+0 % since the start/);
    await page.press('#inside summary', 'Enter');
    const fitsFirstScreen = async () =>
      expect(await page.evaluate('document.querySelector("#health").offsetHeight')).toBeLessThan(600);
    expect(await auditPage(page, fitsFirstScreen)).toEqual([]);

    // The keys of one chart move the cursor of all, and so does the pointer.
    await page.locator('#errors .plot').press('Home');
    await shows('#moment').toMatch(/^at \d\d:\d\d:\d\d$/);
    await shows('#count .legend').toBe('keys 0');
    await page.keyboard.press('End');
    await shows('#count .legend').toBe('keys 1');
    await page.locator('#clients .u-over').hover({ position: { x: 1, y: 50 } });
    await shows('#count .legend').toBe('keys 0');
    expect(await page.locator('.u-cursor-x.u-off').count()).toBe(0);
    await page.mouse.move(0, 0);

    await page.locator('#incidents li', { hasText: 'Writes are refused for' }).locator('button').press('Enter');
    await shows('#moment').toMatch(/ to .*, not live$/);
    expect(await page.locator('#ranges :checked').count()).toBe(0);
    await page.check('#ranges [value="60"]');
    await shows('#moment').toBe('');
    await page.locator('#errors .plot').press('Home');
    await shows('#count .legend').toBe('keys 1');

    ignore(/ERR_FAILED/);
    await page.route('**/dashboard/history*', (route) => route.abort());
    await shows('#verdict').toMatch(/^No answer from the server[\s\S]*as of \d\d:/);
    expect(await page.title()).toBe('No answer from the server · ringshard');
  });
});
