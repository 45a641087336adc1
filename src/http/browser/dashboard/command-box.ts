/** The dashboard's command box, with history. */
import { $, $input, messageOf, onSubmit } from '../dom.js';
import { nameOf, toBytes } from './bytes.js';
import { askAll, type Command } from './requests.js';

const WORD = /"(?:\\.|[^"\\])*"(?!\S)|'(?:\\'|[^'])*'(?!\S)|[^\s"']\S*/g;
const ESCAPES: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t', b: '\b', a: '\x07' };

const input = $input('#line');
const output = $('#output');
const entered: string[] = [];
let recalled = 0;

/** The bytes of a word in double quotes. The split leaves the escapes at the odd positions. */
function unescaped(text: string): Uint8Array {
  const bytes = text.split(/\\(x[0-9a-f]{2}|.)/iu).flatMap((part, i) => {
    if (i % 2 === 0) return [...toBytes(part)];
    return part.length === 3 ? [Number.parseInt(part.slice(1), 16)] : [...toBytes(ESCAPES[part] ?? part)];
  });
  return Uint8Array.from(bytes);
}

/** Splits a line as redis-cli does: quotes group words, and double quotes allow escapes. */
function commandOf(line: string): Command {
  if (line.replace(WORD, '').trim() !== '') throw new Error('a quote is missing');
  const [name = '', ...words] = (line.match(WORD) ?? []).map((word) => {
    if (word[0] === '"') return unescaped(word.slice(1, -1));
    return word[0] === "'" ? word.slice(1, -1).replaceAll("\\'", "'") : word;
  });
  return [typeof name === 'string' ? name : nameOf(name), ...words];
}

async function run(line: string): Promise<void> {
  output.classList.remove('bad');
  try {
    const [reply] = await askAll($input('#command-db').value, [commandOf(line)], 'escapes');
    // JSON would double the backslash of each escape.
    output.textContent =
      typeof reply === 'string' ? reply : JSON.stringify(reply, null, 2).replace(/\\\\(?=x[0-9a-f]{2})/g, '\\');
  } catch (error) {
    output.classList.add('bad');
    output.textContent = messageOf(error);
  }
}

onSubmit($('#command'), () => {
  const line = input.value.trim();
  if (line === '') return;
  entered.push(line);
  recalled = entered.length;
  input.value = '';
  run(line);
});
input.addEventListener('keydown', (event) => {
  if (event.key !== 'ArrowUp' && event.key !== 'ArrowDown') return;
  event.preventDefault();
  recalled = Math.min(entered.length, Math.max(0, recalled + (event.key === 'ArrowUp' ? -1 : 1)));
  input.value = entered[recalled] ?? '';
});
