/** Markdown table helpers. */

/** Escapes pipes, which end a cell even inside a code span. */
export function cell(text) {
  return text.replaceAll('|', '\\|');
}

export function code(text) {
  return `\`${cell(text)}\``;
}
