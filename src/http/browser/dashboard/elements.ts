/** The dashboard's tables, bars and buttons. */
import { $, type Content, classed, make } from '../dom.js';

/** A table cell styled for text rather than numbers. */
export const textCell = (...content: readonly Content[]): HTMLTableCellElement =>
  classed('text', make('td', ...content));

export function row(...cells: readonly (Element | string | number)[]): HTMLElement {
  return make('tr', ...cells.map((cell) => (cell instanceof Element ? cell : make('td', String(cell)))));
}

/** The rows, or one that says why there are none. */
export function rowsOr(rows: readonly HTMLElement[], otherwise: string): readonly HTMLElement[] {
  return rows.length > 0 ? rows : [row(Object.assign(textCell(otherwise), { colSpan: 20 }))];
}

export function fillTable(selector: string, rows: readonly HTMLElement[], otherwise = 'none'): void {
  $(selector).replaceChildren(...rowsOr(rows, otherwise));
}

/** Replacing what has not changed would close a tooltip, end a selection, or be read out again. */
export function replaceIfChanged(selector: string, nodes: readonly Node[]): void {
  const parent = $(selector);
  const old = parent.childNodes;
  if (nodes.length !== old.length || nodes.some((node, i) => !node.isEqualNode(old.item(i)))) {
    parent.replaceChildren(...nodes);
  }
}

/** For lists of buttons: rows do not move while the keyboard's focus is in them, nor between press and release. */
export function refill(selector: string, nodes: readonly Node[]): void {
  const parent = $(selector);
  if (parent.querySelector(':focus-visible, :active') === null) parent.replaceChildren(...nodes);
}

export function flagged(element: HTMLElement, isBad: boolean): HTMLElement {
  element.classList.toggle('bad', isBad);
  return element;
}

/** An element whose swatches, bars and borders have the CSS colour `tint`. */
export function tinted(tag: keyof HTMLElementTagNameMap, className: string, tint: string): HTMLElement {
  const element = classed(className, make(tag));
  element.style.setProperty('--group', tint);
  return element;
}

export function bar(share: number): HTMLElement {
  const element = classed('bar', make('span'));
  element.style.setProperty('--share', `${Math.min(1, share || 0) * 100}%`);
  return element;
}

export function linkButton(text: string, act: () => void): HTMLElement {
  const button = classed('key', make('button', text));
  button.addEventListener('click', act);
  return button;
}
