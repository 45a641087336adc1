/** What the pages say while HTTP serves no keys. */
import { expect, it, onTestFinished } from 'vitest';
import { describeBrowser, takePicture, useBrowser } from '../support/browser.js';
import { moveDefaultPorts } from '../support/default-ports.js';
import { startHttpServer } from '../support/http-server.js';

describeBrowser('the pages on the default port, without a password', () => {
  const { visit, ignore } = useBrowser();
  const FLAG = '--http-api read-write';

  it('say what is off and name the flag, and the dashboard follows a change', async () => {
    ignore(/status of 403|ERR_CONNECTION_REFUSED/);
    moveDefaultPorts();
    const { server, url } = await startHttpServer({ httpPort: 'auto', slowlogLogSlowerThan: 0 });
    onTestFinished(() => server.close());
    await server.client().set('hidden-name', 'value');
    const { page } = await visit(`${url}/chat`);
    await page.locator('#trouble', { hasText: FLAG }).waitFor();
    await page.goto(`${url}/docs`);
    await page.locator('#off', { hasText: FLAG }).waitFor();
    await page.goto(url);
    for (const id of ['#no-keys', '#slow', '#hot-note', '#big-note'])
      await page.locator(id, { hasText: FLAG }).waitFor();
    expect(await page.innerText('#tile-memory')).toMatch(/\d/);
    expect([await page.isVisible('#line'), await page.isVisible('#pattern')]).toEqual([false, false]);
    await page.locator('#no-keys').scrollIntoViewIfNeeded();
    await takePicture(page, 'dashboard-no-keys');
    await server.client().call('CONFIG', 'SET', 'http-api', 'read-only');
    await page.locator('#keys', { hasText: 'hidden-name' }).waitFor();
    expect([await page.isVisible('#line'), await page.isVisible('#no-keys')]).toEqual([true, false]);
  });
});
