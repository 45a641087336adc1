/** Reconnection of an EventSource that was opened with a ticket. */
import { it, onTestFinished } from 'vitest';
import { describeBrowser, useBrowser } from '../support/browser.js';
import { Link } from '../support/cluster/link.js';
import { useHttpServer } from '../support/http-server.js';
import { waitFor } from '../support/wait.js';

/** The browser has no stored credentials, so only the ticket authenticates the stream. */
const OPEN = `(async () => {
  const headers = { Authorization: 'Bearer s3cret' };
  const { ticket } = await (await fetch('/v1/tickets', { method: 'POST', headers })).json();
  window.heard = [];
  window.opened = 0;
  const source = new EventSource('/v1/channels/news?ticket=' + ticket);
  source.onopen = () => window.opened++;
  source.onmessage = ({ data }) => window.heard.push(data);
})()`;

describeBrowser('an EventSource', () => {
  const browser = useBrowser();
  const http = useHttpServer({ shards: 1, requirepass: 's3cret' });

  it('reconnects with its ticket', async () => {
    const link = await Link.open('browser', 'server', Number(new URL(http().url).port));
    onTestFinished(() => link.close());
    browser.ignore(/./);
    const { page } = await browser.visit(`http://127.0.0.1:${link.port}/livez`);
    await page.evaluate(OPEN);
    const client = http().server.client();
    for (const time of [1, 2]) {
      await waitFor(async () => (await page.evaluate('window.opened')) === time);
      await waitFor(async () => ((await client.call('PUBLISH', 'news', String(time))) as number) > 0);
      await waitFor(async () => ((await page.evaluate('window.heard')) as string[]).includes(String(time)));
      link.reset();
    }
  });
});
