/** Opens pages, audits them and takes their pictures. */
import { join } from 'node:path';
import { watchPage } from '../../test/support/chromium.ts';
import { auditPage } from '../../test/support/page-audit.ts';

export class Camera {
  #browser;
  problems = [];

  constructor(browser, folder) {
    this.#browser = browser;
    this.folder = folder;
  }

  /** Calls `use` with the open page and with `shoot(name, selector)`, which pictures an element or the whole page. */
  async visit(url, use) {
    const page = await this.#browser.newPage();
    const errors = [];
    watchPage(page, url, errors);
    try {
      await page.goto(url);
      await use(page, (name, selector) => this.#shoot(page, name, selector));
    } finally {
      this.problems.push(...[...new Set(errors)].map((error) => `${url}: ${error}`));
      await page.close();
    }
  }

  async #shoot(page, name, selector) {
    const found = await auditPage(page, async (form) => {
      const path = join(this.folder, `${name}-${form}.png`);
      // The dashboard draws the charts that are off the screen only for a reason such as this.
      await page.evaluate('scrollTo(0, 0); dispatchEvent(new Event("beforeprint"))');
      const clip = selector === undefined ? undefined : await page.locator(selector).boundingBox();
      await page.screenshot({ path, fullPage: true, clip });
      for (const id of await page.evaluate(blankCharts)) this.problems.push(`${name}: ${form}: chart ${id} is blank`);
    });
    this.problems.push(...found.map((problem) => `${name}: ${problem}`));
    console.log(`${join(this.folder, name)}-*.png: ${found.length} problems`);
  }
}

/** Runs in the page. A chart is blank if nothing was drawn on its canvas. */
function blankCharts() {
  const isDrawn = (canvas) =>
    canvas
      ?.getContext('2d')
      .getImageData(0, 0, canvas.width, canvas.height)
      .data.some((byte) => byte !== 0);
  return [...document.querySelectorAll('.plot[id], .chart[id] > .plot')]
    .filter((plot) => plot.checkVisibility() && !isDrawn(plot.querySelector('canvas')))
    .map((plot) => plot.closest('[id]').id);
}
