/** The dashboard's CSS: light and dark themes, for widths from 360 pixels. Red and amber areas mean trouble only. */
const BASE = `
:root {
  color-scheme: light dark; scroll-padding-top: 64px;
  --ground: #f6f6f4; --card: #fff; --ink: #1b1d22; --muted: #5b606b; --edge: #e2e2de; --grid: #ecece8; --field: #858a94;
  --blue: #1f63c8; --amber: #9a5400; --red: #b8322a; --violet: #7844b8; --green: #1c7a4c; --teal: #087a8a; --pink: #b0367f; --grey: #7b818c;
}
@media (prefers-color-scheme: dark) {
  :root {
    --ground: #121317; --card: #1a1c21; --ink: #e9eaee; --muted: #a3a8b4; --edge: #2d3038; --grid: #262930; --field: #6d7380;
    --blue: #71acff; --amber: #f0a94a; --red: #ff8078; --violet: #c39bff; --green: #5fd39a; --teal: #4fcfdf; --pink: #f590c8; --grey: #8f96a3;
  }
}
* { box-sizing: border-box; } [hidden] { display: none !important; } :focus-visible { outline: 2px solid var(--blue); outline-offset: 1px; }
body { margin: 0; background: var(--ground); color: var(--ink); font: 15px/1.5 system-ui, -apple-system, "Segoe UI", Roboto, Arial, sans-serif; }
header, main { max-width: 1480px; margin: 0 auto; padding: 0 20px; } footer { height: 30px; }
header { display: flex; align-items: baseline; gap: 0 14px; padding-block: 14px 12px; } header nav { margin-left: auto; }
h1 { font-size: 20px; margin: 0; } h2 { font-size: 17px; margin: 28px 0 0; } h3 { font-size: 14px; margin: 0; }
ul { list-style: none; margin: 0; padding: 0; } a { color: var(--blue); } nav { display: flex; gap: 16px; } nav a { text-decoration: none; } nav a:hover { text-decoration: underline; }
.muted { color: var(--muted); font-size: 13px; } .bad { color: var(--red); }
[data-level=ok] { --level: var(--green); } [data-level=warning] { --level: var(--amber); } [data-level=bad] { --level: var(--red); } [data-level=note] { --level: var(--muted); }
.tiles > div, .card { background: var(--card); border: 1px solid var(--edge); border-radius: 10px; padding: 10px 14px; min-width: 0; }
.card { margin-top: 12px; } .card > h3 + p { margin: 0 0 6px; overflow-wrap: anywhere; }
.two, .three { display: grid; grid-template-columns: repeat(2, minmax(0, 1fr)); gap: 0 12px; } .three { grid-template-columns: repeat(3, minmax(0, 1fr)); }
.scroll { overflow: auto; max-height: 340px; scroll-padding-top: 32px; } #fullness .scroll { max-height: 190px; }
table { border-collapse: collapse; width: 100%; font-variant-numeric: tabular-nums; font-size: 13.5px; }
th, td { padding: 4px 10px 4px 0; text-align: right; white-space: nowrap; border-top: 1px solid var(--edge); }
thead th { border: 0; color: var(--muted); font-weight: 500; position: sticky; top: 0; background: var(--card); }
th:first-child, td:first-child, .text, td.left { text-align: left; } td.text { white-space: normal; overflow-wrap: anywhere; min-width: 7em; }
#slow td { vertical-align: top; } #slow td:last-child { width: 60%; min-width: 16em; } #slow td:nth-child(2), #slowness > .card th:nth-child(2) { padding-right: 20px; }
#inside { margin-top: 28px; } summary { cursor: pointer; width: fit-content; } summary h2 { display: inline; }
`;

const SUMMARY = `
#verdict { padding: 12px 16px; border-radius: 10px; border: 1px solid var(--level, var(--edge)); border-left-width: 6px; background: color-mix(in srgb, var(--level, var(--card)) 7%, var(--card)); overflow-wrap: anywhere; }
#verdict h2 { margin: 0; font-size: 21px; color: var(--level); } #verdict p { margin: 0; } #lately { color: var(--muted); font-size: 13.5px; } #findings li { margin-bottom: 4px; }
.tiles { display: grid; grid-template-columns: repeat(6, minmax(0, 1fr)); gap: 12px; margin: 12px 0; }
.tiles dt { color: var(--muted); font-size: 13px; } .tiles dd { margin: 0; font-size: 22px; font-weight: 600; font-variant-numeric: tabular-nums; white-space: nowrap; }
.tiles small { display: block; color: var(--muted); font-size: 12.5px; font-weight: 400; white-space: normal; line-height: 1.4; }
.bar { display: block; height: 6px; margin: 2px 0 5px; border-radius: 3px; background: linear-gradient(to right, var(--group, var(--blue)) var(--share), var(--edge) 0); }
.stale .tiles dd { color: var(--muted); font-weight: 400; }
#incidents { max-height: 260px; overflow: auto; } #incidents li { display: grid; grid-template-columns: 14em 5.5em minmax(0, 1fr); gap: 0 10px; align-items: baseline; padding: 5px 3px; border-top: 1px solid var(--edge); font-size: 13.5px; overflow-wrap: anywhere; }
#incidents .key { font: inherit; font-variant-numeric: tabular-nums; } #incidents i { color: var(--level); font-style: normal; font-weight: 600; }
`;

const CHARTS = `
#toolbar { position: sticky; top: 0; z-index: 5; display: flex; flex-wrap: wrap; align-items: center; gap: 2px 16px; padding: 8px 0; background: var(--ground); border-bottom: 1px solid var(--edge); font-size: 14px; }
#toolbar + section h2 { margin-top: 16px; } #moment { margin-left: auto; font-weight: 600; font-variant-numeric: tabular-nums; }
#ranges { margin: 0; gap: 2px 12px; flex-wrap: nowrap; white-space: nowrap; } #ranges legend { margin: 0; } #ranges label { padding: 2px 0; }
.plot { height: 160px; border-radius: 4px; } .uplot { position: absolute; } .u-select { background: color-mix(in srgb, var(--blue) 18%, transparent); }
.legend { display: flex; flex-wrap: wrap; align-content: start; gap: 0 14px; min-height: 20px; font-size: 13px; color: var(--muted); font-variant-numeric: tabular-nums; } .legend b { color: var(--ink); font-weight: 600; }
#throughput .legend { min-height: 40px; } #chart-help { margin: 8px 0 0; } @media (hover: none) { #chart-help { display: none; } }
.swatch { display: inline-block; width: 10px; height: 10px; margin-right: 6px; border-radius: 3px; background: var(--group); }
`;

const CLUSTER = `
#strip { display: flex; height: 26px; border-radius: 6px; overflow: hidden; background: var(--grid); } #strip i { flex: 1; background: var(--group); }
#strip .moving { background: repeating-linear-gradient(var(--group) 0 4px, var(--target) 4px 8px); } #strip .down { opacity: 0.3; }
.scale { display: flex; justify-content: space-between; margin-bottom: 6px; }
#map { position: relative; } #arrows { position: absolute; inset: 0; width: 100%; height: 100%; pointer-events: none; fill: none; stroke-width: 2.5; stroke-linejoin: round; stroke-linecap: round; }
#owners > li { display: grid; grid-template-columns: 330px minmax(0, 1fr); gap: 8px 20px; margin-top: 8px; padding: 10px 12px; border: 1px solid var(--edge); border-left: 5px solid var(--group); border-radius: 8px; background: var(--ground); font-size: 13.5px; overflow-wrap: anywhere; }
#owners h4 { margin: 0; font-size: 14px; } #owners p { margin: 0; } #owners .move { font-weight: 600; }
.nodes { display: grid; grid-template-columns: repeat(auto-fill, minmax(190px, 1fr)); gap: 8px; align-content: center; }
.nodes li { padding: 8px 12px; border: 1px solid var(--field); border-radius: 10px; background: var(--card); } .nodes .leader { border-color: var(--group); box-shadow: inset 0 0 0 2px var(--group); } .nodes .lost { border: 2px dashed var(--red); box-shadow: none; }
td .bar { display: inline-block; width: clamp(60px, 11vw, 170px); margin: 0 8px 2px 0; }
.facts { display: grid; grid-template-columns: repeat(auto-fill, minmax(150px, 1fr)); gap: 6px 12px; margin: 0; } .facts dt { color: var(--muted); font-size: 13px; } .facts dd { margin: 0; font-variant-numeric: tabular-nums; overflow-wrap: anywhere; }
`;

const KEYS = `
form { display: flex; flex-wrap: wrap; align-items: end; gap: 8px; margin: 4px 0 8px; }
form > label { display: flex; flex-direction: column; flex: 1 1 120px; min-width: 0; color: var(--muted); font-size: 13px; } form > .db { flex: 0 0 70px; } form > .short, .edit > label { flex: none; }
input, select, button { font: inherit; color: var(--ink); background: var(--ground); border: 1px solid var(--field); border-radius: 6px; padding: 5px 10px; min-width: 0; }
input, pre, .key { font-family: ui-monospace, Menlo, Consolas, monospace; font-size: 13px; } input:not([type]), input[type=number], select { height: 34px; width: 100%; } ::placeholder { color: var(--muted); }
button { cursor: pointer; } button:hover { border-color: var(--blue); } button:disabled { opacity: 0.5; cursor: default; }
.keys button { display: block; width: 100%; text-align: left; border: 0; background: none; padding: 3px 6px; overflow-wrap: anywhere; outline-offset: -2px; }
.keys button:hover, .keys [aria-current] { background: var(--grid); }
pre { margin: 0; white-space: pre-wrap; overflow-wrap: anywhere; max-height: 340px; overflow: auto; } #output:empty { display: none; } #writes { margin: 0 0 4px; }
fieldset { border: 0; margin: 0 0 8px; padding: 0; display: flex; flex-wrap: wrap; align-items: center; gap: 4px 14px; font-size: 13.5px; }
legend { float: left; padding: 0; color: var(--muted); } input[type=radio], input[type=checkbox] { flex: none; margin: 0 5px 0 0; accent-color: var(--blue); vertical-align: -2px; }
.buttons { display: flex; flex-wrap: wrap; gap: 8px; margin: 8px 0 0; }
.edit { flex-direction: column; align-items: stretch; margin-top: 12px; } .edit label { display: flex; flex-direction: column; color: var(--muted); font-size: 13px; }
.edit label.line { flex-direction: row; align-items: center; } .edit input, textarea { flex: none; color: var(--ink); }
textarea { font: 13px/1.5 ui-monospace, Menlo, Consolas, monospace; background: var(--ground); border: 1px solid var(--field); border-radius: 6px; padding: 6px 10px; resize: vertical; }
.edit .buttons { margin: 0; } #outcome { margin: 8px 0 0; color: var(--muted); } #outcome:empty { display: none; }
td .key, #incidents .key { border: 0; background: none; padding: 0; color: var(--blue); text-align: left; overflow-wrap: anywhere; } td .key:hover { text-decoration: underline; }
#elements.set th + th { display: none; } #element-range, #ordered-range { align-self: center; }
#ordered td { vertical-align: top; } #ordered td.text { width: 100%; } #ordered time { display: block; } #ordered .field { margin-right: 10px; }
#groups h3 { margin-top: 16px; } #group .scroll + .scroll { margin-top: 8px; }
#item-inputs { display: grid; grid-template-columns: minmax(0, 1fr) auto; gap: 8px; } #item-inputs label:not(.line) { grid-column: 1; } #item-inputs .line { margin-top: 20px; }
`;

const NARROW = `
@media (max-width: 1100px) { .tiles { grid-template-columns: repeat(3, minmax(0, 1fr)); } }
@media (max-width: 860px) {
  :root { scroll-padding-top: 96px; } .two, .three, #owners > li { grid-template-columns: minmax(0, 1fr); }
}
@media (max-width: 600px) {
  header, main { padding-inline: 12px; } header { flex-wrap: wrap; padding-block: 10px 8px; } #version { order: 3; width: 100%; }
  .tiles { grid-template-columns: repeat(2, minmax(0, 1fr)); gap: 8px; margin: 8px 0; } .tiles > div, .card { padding: 8px 12px; }
  #toolbar nav, #ranges { width: 100%; justify-content: space-between; gap: 4px; } #toolbar nav a { padding: 2px 0; }
  #moment { position: absolute; top: 100%; right: 0; padding: 2px 8px; background: var(--ground); border: 1px solid var(--edge); } #moment:empty { display: none; }
  #ordered div.muted { white-space: normal; }
  #incidents li { grid-template-columns: minmax(0, 1fr) auto; } #incidents span { grid-column: span 2; }
  #slow tr { display: flex; flex-wrap: wrap; gap: 0 4px; padding: 4px 0; border-top: 1px solid var(--edge); } #slow td { border: 0; padding-block: 0; } #slow td:last-child { width: 100%; min-width: 0; } #slowness > .card thead { display: none; }
}
`;

export const DASHBOARD_STYLE = BASE + SUMMARY + CHARTS + CLUSTER + KEYS + NARROW;
