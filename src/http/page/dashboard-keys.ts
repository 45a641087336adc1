/** The HTML of the dashboard's key browser, value viewer, editors and command box. */
import { table } from './dashboard-markup.js';

const VIEWS = [
  ['text', 'Text'],
  ['json', 'JSON'],
  ['number', 'Number'],
  ['distinct', 'HyperLogLog'],
  ['bits', 'Bits'],
  ['hex', 'Bytes'],
];

const PLAIN = 'autocomplete="off" autocapitalize="off" spellcheck="false"';
const views = VIEWS.map(([id, title]) => `<label><input type="radio" name="view" value="${id}">${title}</label>`);

const BROWSER = `<section class="card"><h3>Find keys</h3>
<form id="browse"><label>Pattern <input id="pattern" aria-keyshortcuts="/" placeholder="user:*" ${PLAIN}></label>
<label class="db">Database <input id="db" type="number" min="0" value="0"></label><button>Search</button></form>
<div class="scroll"><ul class="keys" id="keys"></ul></div>
<p class="buttons"><button id="more" type="button" disabled>More</button><button id="new" type="button" hidden>New string</button>
<button id="new-hash" type="button" hidden>New hash</button><button id="new-set" type="button" hidden>New set</button>
<button id="new-list" type="button" hidden>New list</button><button id="new-zset" type="button" hidden>New sorted set</button>
<button id="new-stream" type="button" hidden>New stream</button></p>
</section>`;

const ELEMENTS = `<div id="elements" hidden>
<form id="element-search"><label>Pattern of names <input id="element-pattern" placeholder="a*" ${PLAIN}></label><button>Filter</button></form>
${table('element-rows', ['Field', 'Value', 'TTL'])}
<p class="buttons"><button id="element-previous" type="button">Previous</button><button id="element-next" type="button">Next</button><span class="muted" id="element-range" aria-live="polite"></span></p></div>`;

const ELEMENT = `<form id="element" class="edit" hidden><label>Key <input id="element-key" ${PLAIN}></label>
<label><span id="element-title"></span><textarea id="element-name" rows="1" autocapitalize="off" spellcheck="false"></textarea></label>
<label class="line"><input id="element-name-hex" type="checkbox"> written as hexadecimal bytes</label>
<label>Value <textarea id="element-value" rows="4" autocapitalize="off" spellcheck="false"></textarea></label>
<label class="line"><input id="element-value-hex" type="checkbox"> written as hexadecimal bytes</label>
<label>Seconds to live of the field <input id="element-ttl" inputmode="decimal" placeholder="for ever" autocomplete="off"></label>
<p class="buttons"><button id="element-save">Save</button><button id="element-remove" type="button">Remove</button><button id="element-cancel" type="button">Close</button></p></form>`;

const ORDERED = `<div id="ordered" hidden>
<form id="ordered-search"><label><span id="ordered-aim"></span><input id="ordered-target" ${PLAIN}></label><button>Go</button>
<label class="short">Order <select id="ordered-order"><option></option><option></option></select></label></form>
${table('ordered-rows', [])}
<p class="buttons"><button id="ordered-previous" type="button">Previous</button><button id="ordered-next" type="button">Next</button><button id="ordered-refresh" type="button">Refresh</button><span class="muted" id="ordered-range" aria-live="polite"></span></p></div>`;

const ITEM = `<form id="item" class="edit" hidden><h3 id="item-title"></h3><div id="item-inputs"></div>
<p class="buttons"><button id="item-save">Save</button><button id="item-more" type="button">Add field</button><button id="item-remove" type="button">Remove</button><button id="item-cancel" type="button">Close</button></p></form>`;

const GROUPS = `<div id="groups" hidden><h3>Consumer groups</h3>
${table('group-rows', ['Group', 'Consumers', 'Pending', 'Lag', 'Last delivered'])}
<div id="group" hidden><h3 id="group-title"></h3>${table('consumer-rows', ['Consumer', 'Pending', 'Idle'])}
${table('pending-rows', ['Oldest pending', 'Consumer', 'Idle', 'Deliveries'])}</div>
<p class="buttons" id="group-actions"><button id="group-add" type="button">Add group</button><button id="group-edit" type="button">Edit group</button></p></div>`;

const VALUE = `<section class="card"><h3>Value</h3>
<p class="muted" id="facts" aria-live="polite">Choose a key.</p>
<fieldset id="views" hidden><legend>Shown as</legend>${views.join('')}</fieldset>
<pre id="value" hidden tabindex="0" role="region" aria-label="Value"></pre>
${ELEMENTS}${ORDERED}
<p class="buttons" id="actions" hidden><button id="element-add" type="button"></button><button id="edit-button" type="button">Edit</button><button id="delete" type="button">Delete</button></p>
<form id="edit" class="edit" hidden><label>Key <input id="edit-key" ${PLAIN}></label>
<label>Value <textarea id="edit-value" rows="8" autocapitalize="off" spellcheck="false"></textarea></label>
<label class="line"><input id="edit-hex" type="checkbox"> written as hexadecimal bytes</label>
<label>Seconds to live <input id="edit-ttl" inputmode="decimal" placeholder="for ever" autocomplete="off"></label>
<p class="buttons"><button>Save</button><button id="cancel" type="button">Cancel</button></p></form>
${ELEMENT}${ITEM}
<p id="outcome" role="status"></p>${GROUPS}</section>`;

const COMMAND = `<section class="card"><h3>Run a command</h3><form id="command"><label>Command <input id="line" placeholder="INFO memory" ${PLAIN}></label>
<label class="db">Database <input id="command-db" type="number" min="0" value="0"></label><button>Run</button></form>
<p class="muted" id="writes"></p><pre id="output" tabindex="0" role="region" aria-label="Reply" aria-live="polite"></pre></section>`;

export const KEYS_SECTION = `<section id="data"><h2>Keys</h2><div class="two">${BROWSER}${VALUE}</div>${COMMAND}</section>`;
