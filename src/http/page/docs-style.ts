/** The API page's CSS: light and dark themes, for widths from 320 pixels. */
export const DOCS_STYLE = `
:root {
  color-scheme: light dark;
  --ground: #f6f6f4; --card: #fff; --ink: #1b1d22; --muted: #5b606b; --edge: #d9d9d4; --blue: #1f63c8; --green: #1c7a4c; --amber: #9a5200; --red: #b8322a;
}
@media (prefers-color-scheme: dark) {
  :root { --ground: #121317; --card: #1a1c21; --ink: #e9eaee; --muted: #a3a8b4; --edge: #3a3e48; --blue: #71acff; --green: #5fd39a; --amber: #f0a94a; --red: #ff8078; }
}
* { box-sizing: border-box; }
[hidden] { display: none !important; }
body { background: var(--ground); color: var(--ink); font: 16px/1.5 system-ui, -apple-system, "Segoe UI", Roboto, Arial, sans-serif; max-width: 68rem; margin: 0 auto; padding: 16px 14px 48px; overflow-wrap: anywhere; }
h1 { font-size: 24px; margin: 8px 0 0; } h2 { font-size: 19px; margin: 32px 0 8px; } h3 { font-size: 14px; margin: 16px 0 6px; }
p { margin: 8px 0; } a { color: var(--blue); } .muted { color: var(--muted); }
nav { display: flex; flex-wrap: wrap; gap: 4px 18px; margin: 8px 0; }
:focus-visible { outline: 2px solid var(--blue); outline-offset: 1px; }
code, pre, input, textarea { font: 13.5px/1.5 ui-monospace, Menlo, Consolas, "DejaVu Sans Mono", monospace; }
pre { margin: 6px 0; padding: 8px 12px; white-space: pre-wrap; background: var(--ground); border-radius: 8px; }
.form span { display: block; padding-left: 3ch; text-indent: -3ch; }
pre:empty { display: none; }
.operation { margin: 6px 0; background: var(--card); border: 1px solid var(--edge); border-radius: 10px; }
summary { cursor: pointer; }
.operation > summary { padding: 8px 14px; border-radius: 10px; }
.operation > summary b { display: inline-block; width: 5em; font-size: 13.5px; color: var(--amber); }
.operation > summary .get, .operation > summary .head { color: var(--blue); } .operation > summary .delete { color: var(--red); }
.operation > summary code { margin-right: 10px; }
.parts { display: grid; grid-template-columns: repeat(2, minmax(0, 1fr)); gap: 0 28px; padding: 0 14px 14px; border-top: 1px solid var(--edge); font-size: 14.5px; }
dl { margin: 0; } dt { margin-top: 6px; } dt code:first-child { font-weight: 600; } dd { margin: 0 0 0 14px; }
label { display: grid; gap: 2px; margin-bottom: 8px; font-size: 13.5px; color: var(--muted); }
input, textarea, button { color: var(--ink); background: var(--card); border: 1px solid var(--muted); border-radius: 8px; padding: 6px 10px; min-width: 0; }
textarea { resize: vertical; field-sizing: content; }
button { font: inherit; cursor: pointer; margin-right: 8px; padding: 6px 16px; }
.send { background: var(--blue); border-color: var(--blue); color: var(--card); font-weight: 600; }
.status { font-weight: 600; } .good { color: var(--green); } .bad { color: var(--red); }
.reply { max-height: 24em; overflow-y: auto; }
@media (max-width: 760px) {
  .parts { grid-template-columns: minmax(0, 1fr); }
  .operation > summary span { display: block; font-size: 14.5px; }
  input, textarea { font-size: 16px; }
}
`;
