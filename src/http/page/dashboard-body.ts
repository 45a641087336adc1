/** The dashboard's static HTML, which its script fills in. The sections follow the questions that an operator asks. */
import { KEYS_SECTION } from './dashboard-keys.js';
import { card, table } from './dashboard-markup.js';

const SECTIONS = [
  ['health', 'Health'],
  ['speed', 'Speed'],
  ['fullness', 'Memory'],
  ['slowness', 'Slow'],
  ['cluster', 'Cluster'],
  ['data', 'Keys'],
];

const TILES = [
  ['commands', 'Commands'],
  ['latency', 'Engine time, p99'],
  ['memory', 'Memory'],
  ['hits', 'Hit ratio'],
  ['errors', 'Errors'],
  ['clients', 'Clients'],
];

const RANGES = [
  [60, '1 min'],
  [300, '5 min'],
  [900, '15 min'],
  [3600, '1 hour'],
] as const;
const USUAL_RANGE = 900;

const SHARD_COLUMNS = [
  ...['Shard', 'Keys', 'Data', 'Direct/s', 'Ring/s', 'Queued'],
  ...['At most', 'Woken/s', 'Wakes/s', 'In slices', 'Busy'],
];
const MOVE_COLUMNS = ['From', 'To', 'State', 'Progress', 'Bins', 'Keys sent', 'Data sent', 'Took', 'Requests held'];

/** script/charts.ts has each chart's lines. */
function chart(id: string, title: string, note: string): string {
  return `<section class="card chart" id="${id}"><h3>${title}</h3><p class="muted">${note}</p>
<div class="plot" tabindex="0" role="img" aria-label="${title}: chart" aria-describedby="${id}-legend chart-help"></div><ul class="legend" id="${id}-legend"></ul></section>`;
}

const links = SECTIONS.map(([id, title]) => `<a href="#${id}" id="to-${id}">${title}</a>`);
const tiles = TILES.map(([id, title]) => `<div><dt>${title}</dt><dd id="tile-${id}">&ndash;</dd></div>`);
const ranges = RANGES.map(
  ([seconds, title]) =>
    `<label><input type="radio" name="range" value="${seconds}" autocomplete="off"${seconds === USUAL_RANGE ? ' checked' : ''}>${title}</label>`,
);

const SUMMARY = `<section id="health" aria-label="Health at a glance">
<div id="verdict"><div role="status"><h2 id="verdict-title">Asking the server</h2><ul id="findings"></ul></div><p id="trouble" role="alert"></p><p id="lately"></p></div>
<dl class="tiles">${tiles.join('')}</dl></section>`;

const TOOLBAR = `<div id="toolbar"><nav aria-label="Sections">${links.join('')}</nav><span id="moment"></span>
<fieldset id="ranges"><legend>Charts</legend>${ranges.join('')}</fieldset></div>`;

const HEALTH = `<section><h2>Is it healthy?</h2>
${card('The last hour', 'recorded', '<ul id="incidents"></ul>')}
<div class="three">${chart('errors', 'Errors', 'error replies a second, without redirects')}
${chart('clients', 'Clients', 'connections, and those that wait for a key')}
${chart('stalls', 'Stalls', 'longest delay of the main thread, checked every 100 ms')}</div>
<p class="muted" id="chart-help">Point at a chart, or use the arrow keys in it, to read all charts at one moment. Drag, or press Enter, to zoom in; Escape returns.</p></section>`;

const SPEED = `<section id="speed"><h2>How fast is it?</h2>
<div class="two">${chart('throughput', 'Commands a second', 'all, and the most called')}
${chart('latency', 'Time in the engine', 'sampled, rounded up to a power of two; without queues, log and network')}</div>
<div class="three">${chart('hits', 'Hit ratio', 'look-ups that found their key')}
${chart('cpu', 'CPU', 'all threads of the process; 100 % is one core')}
${chart('traffic', 'Traffic', 'bytes a second, without HTTP')}</div></section>`;

const FULLNESS = `<section id="fullness"><h2>How full is it?</h2>
<div class="two">${chart('memory', 'Memory', 'keys and values; on the right, their share of the present limit')}
${card('Biggest keys', 'big-note', table('biggest', ['Key', 'Memory']))}
${chart('count', 'Number of keys', 'on this node, without a leaderless database')}
${chart('gone', 'Keys gone', 'evicted and expired, a second')}</div></section>`;

const SLOWNESS = `<section id="slowness"><h2>Who is slow?</h2>
${card('Slow log', 'slow-note', table('slow', ['At', 'Took', 'Client', 'Command']))}
<div class="two">${card('Commands that take the most time', 'costly-note', table('costly', ['Command', 'Share', 'Calls', 'Mean', 'Failed']))}
${card('Hottest keys', 'hot-note', table('hottest', ['Key', 'Accesses', 'Writes', 'Share']))}</div></section>`;

const CLUSTER = `<section id="cluster" hidden><h2 id="cluster-title">Cluster</h2>
${card(
  'Nodes',
  'cluster-note',
  `<div id="slots"><div id="strip" role="img" aria-label="The slots, colored by the group that owns them"></div>
<div class="scale muted"><span>slot 0</span><span>16383</span></div></div>
<div id="map"><svg id="arrows" aria-hidden="true"></svg><ul id="owners"></ul></div>`,
)}
<div id="moving">${card('Moves', 'moves-note', table('moves', MOVE_COLUMNS, 4))}</div>
${card('Raft log of this node', 'log-note', '<dl class="facts" id="log"></dl>')}
<div class="three">${chart('commits', 'Raft commits', 'log entries a second; an entry holds many writes')}
${chart('backlog', 'Raft backlog', 'entries; only the leader knows the lag')}
${chart('sync', 'Raft disk', 'time of the latest sync of the log')}</div>
<div class="two" id="leaderless">${card('Paxos registers of this node', 'paxos-note', '<dl class="facts" id="paxos"></dl>')}
${chart('proposals', 'Paxos requests', 'those that this node proposes, a second')}</div></section>`;

const INSIDE = `<details id="inside"><summary><h2>The inside: shards, rings and doorbells</h2></summary>
<div class="three">${chart('lanes', 'Ways to the shards', 'commands a second: run at once, or through a ring')}
${chart('queues', 'Request rings', 'bytes that wait for the shards')}
${chart('bells', 'Doorbells', 'how often a thread had to be woken, a second')}</div>
${card('Shards', 'shards-note', table('shards', SHARD_COLUMNS))}</details>`;

export const DASHBOARD_BODY = `<header><h1>ringshard</h1><span class="muted" id="version"></span>
<nav aria-label="Other pages"><a href="chat">Chat</a><a href="docs">API</a><a href="metrics">Metrics</a></nav></header>
<main>${SUMMARY}${TOOLBAR}${HEALTH}${SPEED}${FULLNESS}${SLOWNESS}${CLUSTER}${KEYS_SECTION}${INSIDE}</main>
<footer></footer>`;
