/** Shows the selected key, and a string value as text, JSON, a number, a HyperLogLog, bits or bytes. */
export const VALUE = String.raw`
const SHOWN_BYTES = 65536, SHOWN_BITS = 8192;
/** The selected key, and a counter used to discard stale responses. */
let chosen, viewRequests = 0;

const VIEWS = {
  text: (one) => plainText(one) ?? nameOf(one.bytes),
  json: ({ bytes, isCut }) => {
    const text = isCut ? undefined : textOf(bytes);
    if (text === undefined || !/^\s*[\[{"]/.test(text)) return undefined;
    try { JSON.parse(text); return indented(text); } catch { return undefined; }
  },
  number: ({ bytes, isCut }) => isCut || bytes.length > 20 ? undefined : numberText(textOf(bytes) ?? ''),
  distinct: hyperLogLogText,
  bits: bitsText,
  hex: ({ bytes }) => hexText(bytes),
};

/** Undefined if the value needs escapes. A cut may have split the last character, which a streaming decoder holds back. */
function plainText({ bytes, isCut }) {
  const text = textOf(bytes, isCut);
  return text === undefined || /[\x00-\x08\x0e-\x1f]/.test(text) ? undefined : text;
}

function hyperLogLogText({ distinct, bytes }) {
  if (distinct === undefined) return undefined;
  return 'about ' + distinct.toLocaleString('en-US') + ' distinct elements\nstandard error 0.81 %\n' + (bytes[4] === 0 ? 'dense' : 'sparse') + ' registers';
}

/** Pretty-prints JSON token by token, because parsing it would alter numbers. */
function indented(text) {
  const line = () => '\n' + '  '.repeat(Math.min(depth, 40));
  let depth = 0, before = '', lines = '';
  for (const [part] of text.matchAll(/"(?:[^"\\]|\\.)*"|[\[\]{},:]|[^\s"\[\]{},:]+/g)) {
    const opens = before === '{' || before === '[', closes = part === '}' || part === ']';
    if (closes) depth--;
    if (closes ? !opens : opens || before === ',') lines += line();
    lines += part === ':' ? ': ' : part;
    if (part === '{' || part === '[') depth++;
    before = part;
  }
  return lines;
}

function numberText(text) {
  if (!/^-?(0|[1-9]\d*)$/.test(text)) return undefined;
  const value = BigInt(text), plain = Number(text);
  const lines = [value.toLocaleString('en-US'), (value < 0n ? '-0x' + (-value).toString(16) : '0x' + value.toString(16)) + ', ' + value.toString(2).replace('-', '').length + ' bits'];
  const ms = plain >= 1e9 && plain < 1e10 ? plain * 1000 : plain >= 1e12 && plain < 1e13 ? plain : undefined;
  if (ms !== undefined) lines.push('as a time: ' + new Date(ms).toISOString());
  return lines.join('\n');
}

function hexText(bytes) {
  const width = $('#value').clientWidth < 560 ? 8 : 16, lines = [];
  for (let at = 0; at < bytes.length; at += width) {
    const part = [...bytes.slice(at, at + width)];
    const letters = part.map((byte) => byte > 31 && byte < 127 ? String.fromCharCode(byte) : '\u00b7').join('');
    lines.push(at.toString(16).padStart(6, '0') + '  ' + part.map(hexOf).join(' ').padEnd(width * 3 - 1) + '  ' + letters);
  }
  return lines.join('\n');
}

/** Bits in GETBIT order: most significant first. */
function bitsText({ bytes, set, length }) {
  const width = $('#value').clientWidth < 560 ? 4 : 8;
  const lines = [set.toLocaleString('en-US') + ' of ' + (length * 8).toLocaleString('en-US') + ' bits are set'];
  const end = Math.min(bytes.length, SHOWN_BITS / 8);
  for (let at = 0; at < end; at += width) {
    const part = [...bytes.slice(at, Math.min(at + width, end))];
    lines.push(String(at * 8).padStart(6) + '  ' + part.map((byte) => byte.toString(2).padStart(8, '0').replaceAll('0', '\u00b7').replaceAll('1', '\u25a0')).join(' '));
  }
  return lines.join('\n');
}

async function view(key, db, keepsPage = false) {
  const request = ++viewRequests;
  closeEditor();
  let one, trouble = '';
  try {
    one = await readKey(key, db);
    if (one.type === 'none') trouble = ' is gone';
  } catch (error) { trouble = ': ' + error.message; }
  if (request !== viewRequests) return;
  closeEditor();
  if (trouble === '') showChosen(one);
  else showNothing(nameOf(key) + trouble);
  if (chosen?.type in ORDERED) await showOrdered(one, keepsPage);
  else if (chosen?.count !== undefined) await (keepsPage && listing?.type === one.type ? showPage(listing.from) : startListing(one, ''));
  reveal($('#facts').parentElement);
}

const kindOf = (type) => COLLECTIONS[type] ?? ORDERED[type];

async function readKey(key, db) {
  const [type, ttl, memory, encoding] = await askBytes([['TYPE', key], ['PTTL', key], ['MEMORY', 'USAGE', key], ['OBJECT', 'ENCODING', key]], db);
  const one = { key, db, type, ttl, memory, encoding: encoding === null ? '' : textOf(fromBase64(encoding)) };
  if (kindOf(type)) [one.count] = await askBytes([[kindOf(type).count, key]], db);
  if (type !== 'string') return one;
  const [length, value, set] = await askBytes([['STRLEN', key], ['GETRANGE', key, 0, SHOWN_BYTES - 1], ['BITCOUNT', key]], db);
  const bytes = fromBase64(value);
  /* With the key named twice, PFCOUNT does not store its result in the value. The leaderless database takes only one key. */
  const [distinct] = textOf(bytes.slice(0, 4)) === 'HYLL' ? await askBytes([['PFCOUNT', key, key]], db).catch(() => askBytes([['PFCOUNT', key]], db)).catch(() => []) : [];
  return { ...one, bytes, length, set, distinct, isCut: length > bytes.length };
}

/** In a narrow window the value is below the key list and may be off screen. */
function reveal(card) {
  const { top } = card.getBoundingClientRect();
  if (top < 0 || top > innerHeight - 150) card.scrollIntoView({ block: 'nearest' });
}

function showNothing(why) {
  viewRequests++;
  chosen = undefined;
  $('#facts').textContent = why;
  $('#value').hidden = $('#views').hidden = $('#elements').hidden = $('#ordered').hidden = $('#groups').hidden = $('#actions').hidden = true;
}

function showChosen(one) {
  chosen = one;
  const { key, type, ttl, memory, encoding, length, bytes, count } = one;
  const size = count === undefined ? '' : count.toLocaleString('en-US') + ' ' + (count === 1 ? kindOf(type).noun : kindOf(type).noun.replace(/y$/, 'ie') + 's');
  const facts = [nameOf(key), type, encoding === type ? '' : encoding, size, length === undefined ? '' : WRITE.bytes(length) + ' long', memory == null ? '' : WRITE.bytes(memory) + ' of memory', ttl < 0 ? 'does not expire' : 'expires in ' + duration(ttl)];
  $('#facts').textContent = facts.filter(Boolean).join(' \u00b7 ');
  $('#views').hidden = $('#value').hidden = bytes === undefined;
  $('#elements').hidden = !(type in COLLECTIONS);
  $('#ordered').hidden = !(type in ORDERED);
  $('#groups').hidden = type !== 'stream';
  $('#element-add').hidden = count === undefined;
  $('#actions').hidden = !mayWrite;
  $('#edit-button').disabled = one.isCut === true;
  $('#edit-button').textContent = bytes === undefined ? 'Edit TTL' : 'Edit';
  if (bytes === undefined) return;
  const texts = Object.fromEntries(Object.entries(VIEWS).map(([name, of]) => [name, of(one)]));
  for (const input of document.querySelectorAll('#views input')) {
    input.disabled = input.parentElement.hidden = texts[input.value] === undefined;
  }
  showAs(usualView(one, texts));
}

/** Picks the default view. */
function usualView(one, texts) {
  return ['distinct', 'number', 'json'].find((name) => texts[name] !== undefined) ?? (plainText(one) === undefined ? 'hex' : 'text');
}

function showAs(name) {
  $('#views input[value=' + name + ']').checked = true;
  chosen.view = name;
  const rest = chosen.isCut && name !== 'bits' ? '\n\u2026 ' + WRITE.bytes(chosen.length) + ' in all' : '';
  $('#value').textContent = VIEWS[name](chosen) + rest;
}
$('#views').addEventListener('change', (event) => showAs(event.target.value));
`;
