/** The dashboard's CSS: light and dark themes, for widths from 360 pixels. */
export const DASHBOARD_STYLE = `
:root {
  color-scheme: light dark;
  --ground: #f6f6f4; --card: #fff; --ink: #1b1d22; --muted: #5b606b; --edge: #e2e2de; --grid: #ecece8;
  --blue: #1f63c8; --amber: #b26100; --red: #b8322a; --violet: #7844b8; --green: #1c7a4c; --grey: #7b818c;
}
@media (prefers-color-scheme: dark) {
  :root {
    --ground: #121317; --card: #1a1c21; --ink: #e9eaee; --muted: #a3a8b4; --edge: #2d3038; --grid: #262930;
    --blue: #71acff; --amber: #f0a94a; --red: #ff8078; --violet: #c39bff; --green: #5fd39a; --grey: #8f96a3;
  }
}
* { box-sizing: border-box; }
body { margin: 0; background: var(--ground); color: var(--ink); font: 15px/1.5 system-ui, -apple-system, "Segoe UI", Roboto, Arial, sans-serif; }
header, main { max-width: 1480px; margin: 0 auto; padding: 0 20px; }
header { display: flex; flex-wrap: wrap; align-items: baseline; gap: 4px 16px; padding-top: 20px; }
h1 { font-size: 22px; margin: 0; } h2 { font-size: 16px; margin: 28px 0 10px; } h3 { font-size: 14px; margin: 0; }
.muted { color: var(--muted); font-size: 13px; }
nav { margin-left: auto; } a { color: var(--blue); } nav a { margin-left: 12px; }
#trouble { background: var(--red); color: var(--card); padding: 6px 20px; } #trouble:empty { display: none; }
.tiles { display: grid; grid-template-columns: repeat(auto-fit, minmax(140px, 1fr)); gap: 10px; margin: 16px 0 0; }
.tiles div, .card { background: var(--card); border: 1px solid var(--edge); border-radius: 10px; padding: 10px 14px; min-width: 0; }
.tiles dt { color: var(--muted); font-size: 13px; } .tiles dd { margin: 0; font-size: 21px; font-weight: 600; font-variant-numeric: tabular-nums; white-space: nowrap; }
.tiles small { display: block; color: var(--muted); font-size: 12px; font-weight: 400; white-space: normal; }
.charts { display: grid; grid-template-columns: repeat(3, minmax(0, 1fr)); gap: 12px; margin-top: 12px; }
@media (max-width: 1180px) { .charts { grid-template-columns: repeat(2, minmax(0, 1fr)); } }
@media (max-width: 640px) { .charts { grid-template-columns: minmax(0, 1fr); } }
.plot { margin-top: 6px; min-height: 210px; }
.two { display: grid; grid-template-columns: repeat(2, minmax(0, 1fr)); gap: 12px; }
@media (max-width: 820px) { .two { grid-template-columns: minmax(0, 1fr); } }
.scroll { overflow: auto; max-height: 340px; }
table { border-collapse: collapse; width: 100%; font-variant-numeric: tabular-nums; font-size: 13.5px; }
th, td { padding: 4px 10px 4px 0; text-align: right; white-space: nowrap; border-top: 1px solid var(--edge); }
thead th { border: 0; color: var(--muted); font-weight: 500; position: sticky; top: 0; background: var(--card); }
th:first-child, td:first-child, .text { text-align: left; } td.text { white-space: normal; overflow-wrap: anywhere; }
form { display: flex; flex-wrap: wrap; gap: 8px; margin-bottom: 8px; }
input, select, button { font: inherit; color: inherit; background: var(--ground); border: 1px solid var(--edge); border-radius: 6px; padding: 5px 10px; min-width: 0; }
input { flex: 1 1 160px; } input, pre, .key { font-family: ui-monospace, Menlo, Consolas, monospace; font-size: 13px; }
button { cursor: pointer; } button:hover { border-color: var(--blue); } button:disabled { opacity: 0.5; cursor: default; }
:focus-visible { outline: 2px solid var(--blue); outline-offset: 1px; }
.keys { list-style: none; margin: 0; padding: 0; } .keys button { display: block; width: 100%; text-align: left; border: 0; background: none; padding: 3px 6px; overflow-wrap: anywhere; }
.keys button:hover, .keys [aria-current] { background: var(--grid); }
pre { margin: 0; white-space: pre-wrap; overflow-wrap: anywhere; max-height: 340px; overflow: auto; } .bad { color: var(--red); }
.u-legend { font-size: 12.5px; text-align: left !important; } .u-legend.u-inline th, .u-legend.u-inline td { border: 0; padding: 1px 3px 1px 0; background: none; position: static; font-weight: 400; }
.u-legend tr:first-child { display: none; } .u-legend .u-value { font-variant-numeric: tabular-nums; }
fieldset { border: 0; margin: 0 0 8px; padding: 0; display: flex; flex-wrap: wrap; gap: 4px 14px; font-size: 13.5px; }
legend { float: left; margin-right: 14px; padding: 0; color: var(--muted); } label.off { opacity: 0.45; } input[type=radio], input[type=checkbox] { flex: none; margin: 0 5px 0 0; accent-color: var(--blue); }
.db { flex: 0 1 70px; } .buttons { display: flex; flex-wrap: wrap; gap: 8px; margin: 8px 0 0; } .card > p:first-child { margin: 0 0 8px; overflow-wrap: anywhere; }
.edit { flex-direction: column; align-items: stretch; margin-top: 12px; } .edit label { display: flex; flex-direction: column; color: var(--muted); font-size: 13px; }
.edit label.line { flex-direction: row; align-items: center; } .edit input, textarea { flex: none; color: var(--ink); }
textarea { font: 13px/1.5 ui-monospace, Menlo, Consolas, monospace; background: var(--ground); border: 1px solid var(--edge); border-radius: 6px; padding: 6px 10px; resize: vertical; }
.edit .buttons { margin: 0; } #outcome { margin: 8px 0 0; color: var(--muted); } #outcome:empty { display: none; }
td .key { border: 0; background: none; padding: 0; color: var(--blue); text-align: left; overflow-wrap: anywhere; } td .key:hover { text-decoration: underline; }
td.text { min-width: 9em; } #slow td.text { width: 75%; }
#elements.set th + th { display: none; } #element-range, #ordered-range { align-self: center; }
#ordered td { vertical-align: top; } #ordered td.text { width: 100%; } #ordered time { display: block; } #ordered .field { margin-right: 10px; }
#groups h3 { margin-top: 16px; } #group .scroll + .scroll { margin-top: 8px; }
#item-inputs { display: grid; grid-template-columns: minmax(0, 1fr) auto; gap: 8px; } #item-inputs label:not(.line) { grid-column: 1; } #item-inputs .line { margin-top: 20px; }
#strip { display: flex; height: 34px; border-radius: 6px; overflow: hidden; background: var(--grid); } #strip i { flex: 1; background: var(--group); }
#strip .moving { background: repeating-linear-gradient(var(--group) 0 4px, var(--target) 4px 8px); } #strip .down { opacity: 0.3; }
.scale { display: flex; justify-content: space-between; margin-bottom: 6px; } td.left, td.measured { text-align: left; }
.swatch { display: inline-block; width: 10px; height: 10px; margin-right: 6px; border-radius: 3px; background: var(--group); }
.bar { display: inline-block; width: clamp(60px, 11vw, 170px); height: 10px; margin-right: 8px; border-radius: 3px; background: linear-gradient(to right, var(--group) var(--share), var(--grid) 0); }
[hidden] { display: none !important; }
footer { height: 30px; }
`;
