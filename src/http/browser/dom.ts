/** What all pages use to find and make elements. Data is always inserted as text, never as HTML. */

export type Content = Node | string;

/** Throws unless the page has such an element, of that class. */
export function find<E extends Element>(selector: string, kind: new () => E): E {
  const element = document.querySelector(selector);
  if (!(element instanceof kind)) throw new Error(`the page has no ${kind.name} at ${selector}`);
  return element;
}

export const $ = (selector: string): HTMLElement => find(selector, HTMLElement);
export const $input = (selector: string): HTMLInputElement => find(selector, HTMLInputElement);
export const $button = (selector: string): HTMLButtonElement => find(selector, HTMLButtonElement);

export function make<Tag extends keyof HTMLElementTagNameMap>(
  tag: Tag,
  ...children: readonly Content[]
): HTMLElementTagNameMap[Tag] {
  const element = document.createElement(tag);
  element.append(...children.filter((child) => child !== ''));
  return element;
}

export function classed<E extends HTMLElement>(className: string, element: E): E {
  element.className = className;
  return element;
}

export const muted = (tag: keyof HTMLElementTagNameMap, text: string): HTMLElement => classed('muted', make(tag, text));

export function setHidden(isHidden: boolean, ...selectors: readonly string[]): void {
  for (const selector of selectors) $(selector).hidden = isHidden;
}

/** Handles a form in the page, without navigating. */
export function onSubmit(form: HTMLElement, act: () => void): void {
  form.addEventListener('submit', (event) => {
    event.preventDefault();
    act();
  });
}

/** The present value of one of the style sheet's colour variables, for drawing on a canvas. */
export function cssColor(name: string): string {
  return getComputedStyle(document.documentElement).getPropertyValue(`--${name}`).trim();
}

export const messageOf = (error: unknown): string => (error instanceof Error ? error.message : String(error));
