/** The elements that the charts are made of. */

export const INK = '#1b1d22';
export const GRID = '#d9d9d4';

export function tag(name: string, attributes: Record<string, string | number>, content?: string): string {
  const written = Object.entries(attributes).map(
    ([key, value]) => ` ${key}="${typeof value === 'number' ? Number(value.toFixed(1)) : value}"`,
  );
  return `<${name}${written.join('')}${content === undefined ? '/>' : `>${content}</${name}>`}`;
}

export const text = (x: number, y: number, anchor: string, content: string): string =>
  tag('text', { x, y, 'text-anchor': anchor }, content);

export function picture(title: string, width: number, height: number, elements: readonly string[]): string {
  const parts = [
    tag('title', {}, title),
    // A background keeps the chart legible on a dark page.
    tag('rect', { width, height, fill: '#fff' }),
    tag('text', { x: 16, y: 26, 'font-size': 15, 'font-weight': 600 }, title),
    ...elements,
  ];
  const frame = { xmlns: 'http://www.w3.org/2000/svg', viewBox: `0 0 ${width} ${height}`, width, height };
  const style = { 'font-family': 'system-ui, sans-serif', 'font-size': 12, fill: INK };
  return `${tag('svg', { ...frame, ...style }, `\n${parts.join('\n')}\n`)}\n`;
}
