/** /docs: the API reference, rendered in the browser from /openapi.json. It loads no external resources. */
import { DOCS_SCRIPT } from './docs-script.js';
import { DOCS_STYLE } from './docs-style.js';

export const DOCS_PAGE = `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>ringshard: HTTP API</title>
<link rel="icon" href="data:,">
<style>${DOCS_STYLE}</style>
</head>
<body>
<header>
<nav aria-label="Pages"><a href="./">Dashboard</a><a href="openapi.json">openapi.json</a></nav>
<h1>HTTP API of ringshard <span id="version"></span></h1>
<p class="muted">"Try it" sends real requests to this server. The examples' keys and channels begin with <code>example:</code>
and so leave yours alone. With a password, add <code>-u default</code> to curl. A field marked <code>?</code> is optional.</p>
<nav id="groups" aria-label="Groups of operations"></nav>
</header>
<main>
<div id="operations"></div>
<h2>For operators</h2>
<p><a href="metrics">/metrics</a> for Prometheus; <a href="livez">/livez</a>, <a href="readyz">/readyz</a> and <a href="healthz">/healthz</a> for health checks.</p>
</main>
<script type="module">${DOCS_SCRIPT}</script>
</body>
</html>
`;
