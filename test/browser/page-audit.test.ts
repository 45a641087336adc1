/** The audit of pages finds each kind of fault, and nothing else. */
import { expect, it } from 'vitest';
import { describeBrowser, useBrowser } from '../support/browser.js';
import { auditPage } from '../support/page-audit.js';

const PAGE = `<!doctype html><style>
body { background: #fff; color: #000 }
@media (prefers-color-scheme: dark) { #night { background: #222 } }
</style>
<p style="color: #767676">enough</p><p style="color: #777">pale</p><h1 style="color: #888">large</h1>
<div style="opacity: 0.4"><p>faded</p></div><p id="night">night</p><p hidden style="color: #fff">hidden</p>
<div style="width: 500px; height: 5px"></div>
<label>Name <input></label><input id="bare"><button disabled>off</button>
<label><input type="radio" name="r" checked>a</label><label><input type="radio" name="r">b</label>
<button style="outline: none">ringless</button><button tabindex="-1">skipped</button>
<span style="cursor: pointer">click</span>`;

describeBrowser('the audit of pages', () => {
  const { visit } = useBrowser();

  it('names each fault with the first form that has it', async () => {
    const { page } = await visit(`data:text/html,${encodeURIComponent(PAGE)}`);
    expect(await auditPage(page)).toEqual([
      'light-1280: button "skipped" is not reached by Tab',
      'light-1280: p "pale" has a contrast of 4.48, below 4.5',
      'light-1280: p "faded" has a contrast of 2.85, below 4.5',
      'light-1280: input#bare has no label',
      'light-1280: button "ringless" does not show its focus',
      'light-1280: span "click" is for the mouse only',
      'dark-1280: p#night "night" has a contrast of 1.32, below 4.5',
      'dark-390: the page scrolls sideways by 118 pixels',
    ]);
  });
});
