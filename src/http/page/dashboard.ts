/** The dashboard page at `/`. It loads no external resources. */
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { DASHBOARD_BODY } from './dashboard-body.js';
import { DASHBOARD_STYLE } from './dashboard-style.js';
import { DASHBOARD_SCRIPT } from './script/index.js';

const require = createRequire(import.meta.url);

let page: string | undefined;

export function dashboardPage(): string {
  page ??= build();
  return page;
}

function build(): string {
  const plotStyle = readFileSync(require.resolve('uplot/dist/uPlot.min.css'), 'utf8');
  const plotScript = readFileSync(require.resolve('uplot/dist/uPlot.iife.min.js'), 'utf8');
  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>ringshard</title>
<link rel="icon" href="data:,">
<style>${plotStyle}${DASHBOARD_STYLE}</style>
</head>
<body>
${DASHBOARD_BODY}
<script>${plotScript}</script>
<script>${DASHBOARD_SCRIPT}</script>
</body>
</html>
`;
}
