/** Renders the description of one operation from /openapi.json: its body, parameters and responses. */
import { type Content, classed, make, muted } from '../dom.js';

/** The parts of JSON Schema and OpenAPI that the server's description uses. */
interface Schema {
  readonly $ref?: string;
  readonly type?: string | string[];
  readonly format?: string;
  readonly description?: string;
  readonly default?: unknown;
  readonly enum?: readonly unknown[];
  readonly anyOf?: readonly Schema[];
  readonly oneOf?: readonly Schema[];
  readonly allOf?: readonly Schema[];
  readonly items?: Schema;
  readonly properties?: Schemas;
  readonly additionalProperties?: Schema | false;
  readonly required?: readonly string[];
}
export type Schemas = Readonly<Record<string, Schema>>;
type Bodies = Readonly<Record<string, { readonly schema: Schema }>>;

interface Parameter {
  readonly name: string;
  readonly in: string;
  readonly schema: Schema;
  readonly description?: string;
}

interface Answer {
  readonly description: string;
  readonly content?: Bodies;
  readonly headers?: Readonly<Record<string, { readonly description: string }>>;
}

export interface Operation {
  readonly summary: string;
  readonly description?: string;
  readonly tags: readonly string[];
  readonly parameters?: readonly Parameter[];
  readonly requestBody?: { readonly content: Bodies };
  readonly responses: Readonly<Record<string, Answer>>;
}

/** A schema in the notation of TypeScript's types. `within` has the references that are being expanded. */
function formOf(schema: Schema, named: Schemas, indent = '', within: readonly string[] = []): string {
  if (schema.$ref) {
    const name = schema.$ref.slice(schema.$ref.lastIndexOf('/') + 1);
    return within.includes(name) ? name : formOf(named[name] ?? {}, named, indent, [...within, name]);
  }
  const inner = (part: Schema) => formOf(part, named, indent, within);
  const choices = schema.enum?.map((value) => JSON.stringify(value)) ?? (schema.anyOf ?? schema.oneOf)?.map(inner);
  if (choices) return [...new Set(choices)].join(' | ');
  if (schema.allOf) return schema.allOf.map(inner).join(' & ');
  if (Array.isArray(schema.type)) return schema.type.map((type) => inner({ ...schema, type })).join(' | ');
  if (schema.type === 'array') return `[${inner(schema.items ?? {})}, ...]`;
  if (schema.type !== 'object') return schema.format === 'binary' ? 'any bytes' : (schema.type ?? 'any JSON');
  if (!schema.properties) return `{name: ${inner(schema.additionalProperties || {})}, ...}`;
  const deeper = `${indent}  `;
  const lines = Object.entries(schema.properties).map(([name, part]) => {
    const note = noteOf(part);
    const mark = schema.required?.includes(name) ? '' : '?';
    return `${note && `${deeper}// ${note}\n`}${deeper}"${name}"${mark}: ${formOf(part, named, deeper, within)}\n`;
  });
  return `{\n${lines.join('')}${indent}}`;
}

function noteOf(schema: Schema, text = schema.description): string {
  return [text, schema.default === undefined ? '' : `Default: ${schema.default}.`].filter(Boolean).join(' ');
}

/** Each line is a block, so that it keeps its indentation when it wraps. */
function linesOf(form: string): HTMLElement[] {
  return form.split('\n').map((line) => {
    const text = line.trimStart();
    const block = text.startsWith('//') ? muted('span', text) : make('span', text);
    block.style.marginLeft = `${line.length - text.length}ch`;
    return block;
  });
}

function formsOf(bodies: Bodies | undefined, named: Schemas): HTMLElement[] {
  return Object.entries(bodies ?? {}).flatMap(([type, { schema }]) => [
    muted('code', type),
    classed('form', make('pre', ...linesOf(formOf(schema, named)))),
  ]);
}

export function reference({ description, parameters = [], requestBody, responses }: Operation, named: Schemas): Node {
  const part = (title: string, children: Content[]) => (children.length === 0 ? [] : [make('h3', title), ...children]);
  const list = (items: Content[]) => (items.length === 0 ? [] : [make('dl', ...items)]);
  const inputs = parameters.flatMap(({ name, in: place, schema, description: text }) => [
    make('dt', make('code', name), ' ', muted('span', `in the ${place}: ${formOf(schema, named)}`)),
    make('dd', noteOf(schema, text)),
  ]);
  const answers = Object.entries(responses).flatMap(([code, { description: text, content, headers = {} }]) => {
    const more = [
      ...Object.entries(headers).map(([name, header]) => make('p', make('code', name), ' ', header.description)),
      ...formsOf(content, named),
    ];
    return [
      make('dt', make('code', code === 'default' ? 'other' : code), ' ', text),
      make('dd', more.length === 0 ? '' : make('details', muted('summary', 'Its form'), ...more)),
    ];
  });
  return make(
    'div',
    ...part('Notes', description ? [make('p', description)] : []),
    ...part('Body', formsOf(requestBody?.content, named)),
    ...part('Parameters', list(inputs)),
    ...part('Responses', list(answers)),
  );
}
