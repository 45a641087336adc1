/** The chat page's CSS: light and dark themes, for widths from 320 pixels. */
export const CHAT_STYLE = `
:root {
  color-scheme: light dark;
  --ground: #f6f6f4; --card: #fff; --ink: #1b1d22; --muted: #5b606b; --edge: #d9d9d4; --own: #e3edfb; --blue: #1f63c8; --red: #b8322a;
  --name0: #1f63c8; --name1: #9a5200; --name2: #b8322a; --name3: #7844b8; --name4: #1c7a4c; --name5: #0e7490;
}
@media (prefers-color-scheme: dark) {
  :root {
    --ground: #121317; --card: #1a1c21; --ink: #e9eaee; --muted: #a3a8b4; --edge: #2f323b; --own: #1d2b42; --blue: #71acff; --red: #ff8078;
    --name0: #71acff; --name1: #f0a94a; --name2: #ff8078; --name3: #c39bff; --name4: #5fd39a; --name5: #58c4dc;
  }
}
* { box-sizing: border-box; }
[hidden] { display: none !important; }
html, body { height: 100%; }
body { margin: 0; background: var(--ground); color: var(--ink); font: 16px/1.45 system-ui, -apple-system, "Segoe UI", Roboto, Arial, sans-serif; display: flex; flex-direction: column; height: 100dvh; }
header { display: flex; align-items: baseline; flex-wrap: wrap; gap: 2px 12px; padding: 10px 16px; border-bottom: 1px solid var(--edge); background: var(--card); }
h1 { font-size: 18px; margin: 0; overflow-wrap: anywhere; } h2 { font-size: 13px; font-weight: 600; color: var(--muted); margin: 0 0 6px; }
.muted, #status { color: var(--muted); font-size: 13.5px; } #status { flex: 1; min-width: 0; }
a { color: var(--blue); }
input, textarea, button { font: inherit; color: inherit; background: var(--card); border: 1px solid var(--edge); border-radius: 8px; padding: 8px 12px; min-width: 0; }
input { width: 100%; } button { cursor: pointer; } button:hover { border-color: var(--blue); } button:disabled { opacity: 0.5; cursor: default; }
.main { background: var(--blue); border-color: var(--blue); color: var(--card); font-weight: 600; }
.quiet { font-size: 13.5px; padding: 3px 10px; }
:focus-visible { outline: 2px solid var(--blue); outline-offset: 1px; }
#door { width: min(100% - 32px, 380px); margin: auto; background: var(--card); border: 1px solid var(--edge); border-radius: 14px; padding: 22px; display: grid; gap: 14px; }
#door p { margin: 0; } #door label { display: grid; gap: 4px; font-size: 14px; font-weight: 600; } #door input { font-weight: 400; font-size: 16px; }
#trouble { color: var(--red); margin: 0; } #trouble:empty { display: none; }
#door + main { display: none; }
main { flex: 1; min-height: 0; display: grid; grid-template: minmax(0, 1fr) auto / minmax(0, 1fr) 200px; width: min(100%, 1100px); margin: 0 auto; }
#door[hidden] + main { display: grid; }
.log { position: relative; min-height: 0; }
#log { height: 100%; overflow-y: auto; margin: 0; padding: 12px 16px; list-style: none; display: flex; flex-direction: column; gap: 8px; overscroll-behavior: contain; }
#log li { max-width: min(100%, 640px); overflow-wrap: anywhere; }
#log li:first-child { margin-top: auto; }
.message { align-self: flex-start; background: var(--card); border: 1px solid var(--edge); border-radius: 12px; padding: 6px 12px; }
.message.own { align-self: flex-end; background: var(--own); }
.message p { margin: 0; white-space: pre-wrap; } .message b { font-size: 13.5px; margin-right: 8px; } time { color: var(--muted); font-size: 12.5px; }
.notice { align-self: center; color: var(--muted); font-size: 13px; text-align: center; }
.name0 { color: var(--name0); } .name1 { color: var(--name1); } .name2 { color: var(--name2); } .name3 { color: var(--name3); } .name4 { color: var(--name4); } .name5 { color: var(--name5); }
#newer { position: absolute; bottom: 8px; left: 50%; transform: translateX(-50%); }
aside { border-left: 1px solid var(--edge); padding: 12px 16px; overflow-y: auto; min-height: 0; }
aside ul { list-style: none; margin: 0 0 18px; padding: 0; display: grid; gap: 4px; } aside li { overflow-wrap: anywhere; }
#say { grid-column: 1 / -1; display: flex; gap: 8px; padding: 10px 16px; padding-bottom: max(10px, env(safe-area-inset-bottom)); border-top: 1px solid var(--edge); background: var(--card); }
#say textarea { flex: 1; resize: none; max-height: 30dvh; } #send { align-self: end; flex: none; }
input, textarea { border-color: var(--muted); }
::placeholder { color: var(--muted); white-space: nowrap; overflow: hidden; text-overflow: ellipsis; } header a { font-size: 13.5px; }
#choices { display: flex; flex-wrap: wrap; gap: 6px; } #choices button { overflow-wrap: anywhere; }
#rooms [aria-current] { color: var(--ink); font-weight: 600; text-decoration: none; }
@media (max-width: 640px) {
  main { grid-template: auto minmax(0, 1fr) auto / minmax(0, 1fr); }
  aside { grid-row: 1; border-left: 0; border-bottom: 1px solid var(--edge); padding: 8px 16px; max-height: 5.6em; display: flex; flex-wrap: wrap; gap: 4px 16px; }
  aside section, aside nav { display: flex; flex-wrap: wrap; align-items: baseline; gap: 2px 8px; } aside h2 { margin: 0; }
  aside ul { display: flex; flex-wrap: wrap; gap: 2px 10px; margin: 0; }
}
`;
