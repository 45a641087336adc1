/** The dashboard's static HTML, which its script fills in. */
const TILES = [
  ['commands', 'Commands'],
  ['keys', 'Keys'],
  ['memory', 'Memory'],
  ['hits', 'Hit ratio'],
  ['clients', 'Clients'],
  ['traffic', 'Traffic'],
];

const CHARTS = [
  ['throughput', 'Commands a second', 'the five most called'],
  ['latency', 'Time in the engine', 'percentiles of a sample, up to the next power of two'],
  ['memory', 'Memory', 'data, and its limit'],
  ['hits', 'Hit ratio', 'look-ups that found their key'],
  ['gone', 'Keys gone', 'evicted and expired, a second'],
  ['clients', 'Clients', 'connections, and those that wait'],
  ['lanes', 'Ways to the shards', 'commands a second: run at once, or through the ring'],
  ['queues', 'Request rings', 'bytes that wait for the shards'],
  ['bells', 'Doorbells', 'how often a thread had to be woken, a second'],
];

const VIEWS = [
  ['text', 'Text'],
  ['json', 'JSON'],
  ['number', 'Number'],
  ['bits', 'Bits'],
  ['hex', 'Bytes'],
];

const NODE_COLUMNS = ['Node', 'Role', 'State', 'Clients', 'Log', 'Lag'];

const SHARD_COLUMNS = [
  'Shard',
  'Keys',
  'Data',
  'Direct/s',
  'Ring/s',
  'Queued',
  'At most',
  'Woken/s',
  'Wakes/s',
  'In slices',
  'Busy',
];

const TEXT_COLUMNS = ['Key', 'Value', 'Command', 'Node', 'Role', 'State', 'Clients', 'Consumer'];

/** The first `leftAligned` columns are aligned as text, whatever their names. */
function table(id: string, columns: readonly string[], leftAligned = 0): string {
  const isText = (column: string, i: number) => i < leftAligned || TEXT_COLUMNS.includes(column);
  const head = columns.map((column, i) => `<th scope="col"${isText(column, i) ? ' class="text"' : ''}>${column}</th>`);
  return `<div class="scroll"><table><thead><tr>${head.join('')}</tr></thead><tbody id="${id}"></tbody></table></div>`;
}

const tiles = TILES.map(([id, title]) => `<div><dt>${title}</dt><dd id="tile-${id}">&ndash;</dd></div>`);
const charts = CHARTS.map(
  ([id, title, note]) =>
    `<section class="card"><h3>${title}</h3><span class="muted">${note}</span><div class="plot" id="${id}" role="img" aria-label="${title}: ${note}"></div></section>`,
);
const views = VIEWS.map(([id, title]) => `<label><input type="radio" name="view" value="${id}">${title}</label>`);

const BROWSER = `<div><h2>Keys</h2><section class="card">
<form id="browse"><input id="pattern" aria-label="Pattern" aria-keyshortcuts="/" placeholder="pattern, such as user:*" autocomplete="off" autocapitalize="off" spellcheck="false">
<input id="db" class="db" aria-label="Database" title="Database" type="number" min="0" value="0"><button>Search</button></form>
<div class="scroll"><ul class="keys" id="keys"></ul></div>
<p class="buttons"><button id="more" type="button" disabled>More</button><button id="new" type="button" hidden>New string</button>
<button id="new-hash" type="button" hidden>New hash</button><button id="new-set" type="button" hidden>New set</button>
<button id="new-list" type="button" hidden>New list</button><button id="new-zset" type="button" hidden>New sorted set</button>
<button id="new-stream" type="button" hidden>New stream</button></p>
</section></div>`;

const ELEMENTS = `<div id="elements" hidden>
<form id="element-search"><input id="element-pattern" aria-label="Pattern of fields or members" placeholder="pattern, such as a*" autocomplete="off" autocapitalize="off" spellcheck="false"><button>Filter</button></form>
${table('element-rows', ['Field', 'Value', 'TTL'])}
<p class="buttons"><button id="element-previous" type="button">Previous</button><button id="element-next" type="button">Next</button><span class="muted" id="element-range" aria-live="polite"></span></p></div>`;

const ELEMENT = `<form id="element" class="edit" hidden><label>Key <input id="element-key" autocomplete="off" autocapitalize="off" spellcheck="false"></label>
<label><span id="element-title"></span><textarea id="element-name" rows="1" autocapitalize="off" spellcheck="false"></textarea></label>
<label class="line"><input id="element-name-hex" type="checkbox"> written as hexadecimal bytes</label>
<label>Value <textarea id="element-value" rows="4" autocapitalize="off" spellcheck="false"></textarea></label>
<label class="line"><input id="element-value-hex" type="checkbox"> written as hexadecimal bytes</label>
<label>Seconds to live of the field <input id="element-ttl" inputmode="decimal" placeholder="for ever" autocomplete="off"></label>
<p class="buttons"><button id="element-save">Save</button><button id="element-remove" type="button">Remove</button><button id="element-cancel" type="button">Close</button></p></form>`;

const ORDERED = `<div id="ordered" hidden>
<form id="ordered-search"><input id="ordered-target" autocomplete="off" autocapitalize="off" spellcheck="false"><button>Go</button>
<select id="ordered-order" aria-label="Order"><option></option><option></option></select></form>
${table('ordered-rows', [])}
<p class="buttons"><button id="ordered-previous" type="button">Previous</button><button id="ordered-next" type="button">Next</button><button id="ordered-refresh" type="button">Refresh</button><span class="muted" id="ordered-range" aria-live="polite"></span></p></div>`;

const ITEM = `<form id="item" class="edit" hidden><h3 id="item-title"></h3><div id="item-inputs"></div>
<p class="buttons"><button id="item-save">Save</button><button id="item-more" type="button">Add field</button><button id="item-remove" type="button">Remove</button><button id="item-cancel" type="button">Close</button></p></form>`;

const GROUPS = `<div id="groups" hidden><h3>Consumer groups</h3>
${table('group-rows', ['Group', 'Consumers', 'Pending', 'Lag', 'Last delivered'])}
<div id="group" hidden><h3 id="group-title"></h3>${table('consumer-rows', ['Consumer', 'Pending', 'Idle'])}
${table('pending-rows', ['Oldest pending', 'Consumer', 'Idle', 'Deliveries'])}</div>
<p class="buttons" id="group-actions"><button id="group-add" type="button">Add group</button><button id="group-edit" type="button">Edit group</button></p></div>`;

const VALUE = `<div><h2>Value</h2><section class="card">
<p class="muted" id="facts" aria-live="polite">Choose a key.</p>
<fieldset id="views" hidden><legend>Shown as</legend>${views.join('')}</fieldset>
<pre id="value" tabindex="0" role="region" aria-label="Value"></pre>
${ELEMENTS}${ORDERED}
<p class="buttons" id="actions" hidden><button id="element-add" type="button"></button><button id="edit-button" type="button">Edit</button><button id="delete" type="button">Delete</button></p>
<form id="edit" class="edit" hidden><label>Key <input id="edit-key" autocomplete="off" autocapitalize="off" spellcheck="false"></label>
<label>Value <textarea id="edit-value" rows="8" autocapitalize="off" spellcheck="false"></textarea></label>
<label class="line"><input id="edit-hex" type="checkbox"> written as hexadecimal bytes</label>
<label>Seconds to live <input id="edit-ttl" inputmode="decimal" placeholder="for ever" autocomplete="off"></label>
<p class="buttons"><button>Save</button><button id="cancel" type="button">Cancel</button></p></form>
${ELEMENT}${ITEM}
<p id="outcome" role="status"></p>${GROUPS}</section></div>`;

const COMMAND = `<h2>Command</h2>
<section class="card"><form id="command"><input id="line" aria-label="Command" placeholder="GET key, INFO memory, SLOWLOG GET" autocomplete="off" autocapitalize="off" spellcheck="false">
<input id="command-db" class="db" aria-label="Database of the command" title="Database of the command" type="number" min="0" value="0"><button>Run</button></form>
<p class="muted" id="writes"></p><pre id="output" tabindex="0" role="region" aria-label="Reply" aria-live="polite"></pre></section>`;

const PARTITIONING = `<div id="partitioning" hidden><h2>Groups</h2><section class="card"><p class="muted" id="partitioning-note"></p>
<div id="strip" role="img" aria-label="The slots, colored by the group that owns them"></div>
<div class="scale muted"><span>slot 0</span><span>16383</span></div>
${table('owners', ['Group', 'State', 'Nodes', 'Slots', 'Bins', 'Other databases'], 4)}</section>
<h2>Load per node</h2><section class="card">${table('loads', ['Node', 'Group', 'Role', 'Keys', 'Data', 'Requests'], 6)}</section>
<h2>Moves</h2><section class="card">${table('moves', ['From', 'To', 'State', 'Progress', 'Bins', 'Keys sent', 'Data sent', 'Took', 'Requests held'], 4)}</section>
<h2>This node</h2></div>`;

export const DASHBOARD_BODY = `<div id="trouble" role="alert"></div>
<header><h1>ringshard</h1><span class="muted"><span id="version"></span>, <span id="uptime"></span></span>
<nav><a href="chat">Chat</a><a href="docs">API</a><a href="metrics">Metrics</a></nav></header>
<main>
${PARTITIONING}
<dl class="tiles">${tiles.join('')}</dl>
<div class="charts">${charts.join('')}</div>
<div class="two">
<div><h2>Hottest keys</h2><section class="card"><p class="muted" id="hot-note"></p>${table('hottest', ['Key', 'Accesses', 'Writes', 'Share'])}</section></div>
<div><h2>Biggest keys</h2><section class="card"><p class="muted" id="big-note"></p>${table('biggest', ['Key', 'Memory'])}</section></div>
</div>
<div class="two">${BROWSER}${VALUE}</div>
${COMMAND}
<div id="cluster" hidden><h2>Log and cluster</h2><section class="card"><p class="muted" id="log"></p>${table('nodes', NODE_COLUMNS)}</section></div>
<h2>Shards</h2><section class="card">${table('shards', SHARD_COLUMNS)}</section>
<h2>Slow log</h2><section class="card">${table('slow', ['At', 'Took', 'Command'])}</section>
</main>
<footer></footer>`;
