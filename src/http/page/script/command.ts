/** The dashboard's command box, with history. */
export const COMMAND = String.raw`
const WORD = /"(?:\\.|[^"\\])*"(?!\S)|'(?:\\'|[^'])*'(?!\S)|[^\s"']\S*/g;
const ESCAPES = { n: '\n', r: '\r', t: '\t', b: '\b', a: '\x07' };
/** Decodes one escape. Commands are sent as text, so bytes above 127 are refused. */
function unescaped(all, what) {
  const code = what.length > 1 ? parseInt(what.slice(1), 16) : 0;
  if (code > 127) throw new Error(all + ' is no text: edit the key, where bytes can be written');
  return what.length > 1 ? String.fromCharCode(code) : ESCAPES[what] ?? what;
}
/** Splits a line as redis-cli does: quotes group words, and double quotes allow escapes. */
function wordsOf(line) {
  if (line.replace(WORD, '').trim() !== '') throw new Error('a quote is missing');
  return (line.match(WORD) ?? []).map((word) => {
    if (word[0] === '"') return word.slice(1, -1).replace(/\\(x[0-9a-f]{2}|.)/gi, unescaped);
    return word[0] === "'" ? word.slice(1, -1).replaceAll("\\'", "'") : word;
  });
}
const entered = [];
let recalled = 0;
async function command(line) {
  const output = $('#output');
  output.classList.remove('bad');
  try {
    const result = resultOf(await ask(wordsOf(line), $('#command-db').value, 'utf8'));
    output.textContent = typeof result === 'string' ? result : JSON.stringify(result, null, 2);
  } catch (error) { output.classList.add('bad'); output.textContent = error.message; }
}
$('#command').addEventListener('submit', (event) => {
  event.preventDefault();
  const line = $('#line').value.trim();
  if (line === '') return;
  entered.push(line);
  recalled = entered.length;
  $('#line').value = '';
  command(line);
});
$('#line').addEventListener('keydown', (event) => {
  if (event.key !== 'ArrowUp' && event.key !== 'ArrowDown') return;
  event.preventDefault();
  recalled = Math.min(entered.length, Math.max(0, recalled + (event.key === 'ArrowUp' ? -1 : 1)));
  $('#line').value = entered[recalled] ?? '';
});
`;
