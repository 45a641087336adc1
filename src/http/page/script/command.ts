/** The dashboard's command box, with history. */
export const COMMAND = String.raw`
const WORD = /"(?:\\.|[^"\\])*"(?!\S)|'(?:\\'|[^'])*'(?!\S)|[^\s"']\S*/g;
const ESCAPES = { n: '\n', r: '\r', t: '\t', b: '\b', a: '\x07' };
/** The bytes of a word in double quotes. The split leaves the escapes at the odd positions. */
function unescaped(text) {
  return Uint8Array.from(text.split(/\\(x[0-9a-f]{2}|.)/iu).flatMap((part, i) =>
    i % 2 === 1 && part.length === 3 ? [parseInt(part.slice(1), 16)] : [...toBytes(i % 2 === 1 ? ESCAPES[part] ?? part : part)]));
}
/** Splits a line as redis-cli does: quotes group words, and double quotes allow escapes. */
function wordsOf(line) {
  if (line.replace(WORD, '').trim() !== '') throw new Error('a quote is missing');
  return (line.match(WORD) ?? []).map((word) => {
    if (word[0] === '"') return unescaped(word.slice(1, -1));
    return word[0] === "'" ? word.slice(1, -1).replaceAll("\\'", "'") : word;
  });
}
const entered = [];
let recalled = 0;
async function command(line) {
  const output = $('#output');
  output.classList.remove('bad');
  try {
    const [name, ...words] = wordsOf(line);
    const [result] = await askBytes([[typeof name === 'string' ? name : nameOf(name), ...words]], $('#command-db').value, 'escapes');
    /* JSON would double the backslash of each escape. */
    output.textContent = typeof result === 'string' ? result : JSON.stringify(result, null, 2).replace(/\\\\(?=x[0-9a-f]{2})/g, '\\');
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
