/** Pieces of the dashboard's HTML. */
const TEXT_COLUMNS = ['Key', 'Value', 'Command', 'Client', 'Consumer'];

/** The first `leftAligned` columns are aligned as text, whatever their names. */
export function table(id: string, columns: readonly string[], leftAligned = 0): string {
  const isText = (column: string, i: number) => i < leftAligned || TEXT_COLUMNS.includes(column);
  const head = columns.map((column, i) => `<th scope="col"${isText(column, i) ? ' class="text"' : ''}>${column}</th>`);
  return `<div class="scroll"><table><thead><tr>${head.join('')}</tr></thead><tbody id="${id}"></tbody></table></div>`;
}

/** A box with a title, and under it a note that the script writes. */
export function card(title: string, noteId: string, content: string): string {
  return `<section class="card"><h3>${title}</h3><p class="muted" id="${noteId}"></p>${content}</section>`;
}
