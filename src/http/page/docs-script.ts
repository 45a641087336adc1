/** The API page's script, which renders /openapi.json. Everything is inserted as text, never as HTML. */
import { EXAMPLES } from './docs-examples.js';
import { TRY_SCRIPT } from './docs-try.js';

export const DOCS_SCRIPT: string = String.raw`
const EXAMPLES = ${JSON.stringify(EXAMPLES)};
let schemas;

/** The selector is a tag, with at most one class. */
function make(selector, ...children) {
  const [tag, className] = selector.split('.');
  const element = document.createElement(tag);
  if (className) element.className = className;
  element.append(...children);
  return element;
}
${TRY_SCRIPT}
/** A JSON schema in the notation of TypeScript's types. "within" has the references that are being expanded. */
function formOf(schema, indent = '', within = []) {
  if (schema.$ref) {
    const name = schema.$ref.split('/').pop();
    return within.includes(name) ? name : formOf(schemas[name], indent, [...within, name]);
  }
  const inner = (part) => formOf(part, indent, within);
  const choices = schema.enum?.map((value) => JSON.stringify(value)) ?? (schema.anyOf ?? schema.oneOf)?.map(inner);
  if (choices) return [...new Set(choices)].join(' | ');
  if (schema.allOf) return schema.allOf.map(inner).join(' & ');
  if (Array.isArray(schema.type)) return schema.type.map((type) => inner({ ...schema, type })).join(' | ');
  if (schema.type === 'array') return '[' + inner(schema.items ?? {}) + ', ...]';
  if (schema.type !== 'object') return schema.format === 'binary' ? 'any bytes' : schema.type ?? 'any JSON';
  if (!schema.properties) return '{name: ' + inner(schema.additionalProperties || {}) + ', ...}';
  const lines = Object.entries(schema.properties).map(([name, part]) => {
    const note = noteOf(part);
    const mark = schema.required?.includes(name) ? '": ' : '"?: ';
    return (note ? indent + '  // ' + note + '\n' : '') + indent + '  "' + name + mark + formOf(part, indent + '  ', within) + '\n';
  });
  return '{\n' + lines.join('') + indent + '}';
}

const noteOf = (schema, text = schema.description) =>
  [text, schema.default === undefined ? '' : 'Default: ' + schema.default + '.'].filter(Boolean).join(' ');

/** Each line is a block, so that it keeps its indentation when it wraps. */
const linesOf = (form) => form.split('\n').map((line) => {
  const text = line.trimStart();
  const block = make(text.startsWith('//') ? 'span.muted' : 'span', text);
  block.style.marginLeft = line.length - text.length + 'ch';
  return block;
});

const formsOf = (content = {}) =>
  Object.entries(content).flatMap(([type, { schema }]) => [make('code.muted', type), make('pre.form', ...linesOf(formOf(schema)))]);

function reference({ description, parameters = [], requestBody, responses }) {
  const part = (title, children) => children.length === 0 ? [] : [make('h3', title), ...children];
  const list = (items) => items.length === 0 ? [] : [make('dl', ...items)];
  const named = parameters.flatMap(({ name, in: place, schema, description: text }) => [
    make('dt', make('code', name), ' ', make('span.muted', 'in the ' + place + ': ' + formOf(schema))),
    make('dd', noteOf(schema, text ?? schema.description)),
  ]);
  const answers = Object.entries(responses).flatMap(([code, { description: text, content, headers = {} }]) => {
    const shown = Object.entries(headers).map(([name, header]) => make('p', make('code', name), ' ', header.description));
    const more = [...shown, ...formsOf(content)];
    const head = [make('code', code === 'default' ? 'other' : code), ' ', text];
    return [make('dt', ...head), make('dd', more.length === 0 ? '' : make('details', make('summary.muted', 'Its form'), ...more))];
  });
  return make('div', ...part('Notes', description ? [make('p', description)] : []), ...part('Body', formsOf(requestBody?.content)),
    ...part('Parameters', list(named)), ...part('Responses', list(answers)));
}

function show(api) {
  schemas = api.components.schemas;
  document.querySelector('#version').textContent = api.info.version;
  const all = Object.entries(api.paths).flatMap(([path, methods]) => Object.keys(methods).map((method) => method + ' ' + path));
  const names = [...new Set([...Object.keys(EXAMPLES).filter((name) => all.includes(name)), ...all])];
  for (const { name: tag } of api.tags) {
    const title = tag[0].toUpperCase() + tag.slice(1);
    const section = Object.assign(make('section', make('h2', title)), { id: tag });
    document.querySelector('#groups').append(Object.assign(make('a', title), { href: '#' + tag }));
    document.querySelector('#operations').append(section);
    for (const name of names) {
      const [method, path] = name.split(' ');
      const operation = api.paths[path][method];
      if (operation.tags[0] !== tag) continue;
      const head = make('summary', make('b.' + method, method.toUpperCase()), make('code', path), ' ', make('span.muted', operation.summary));
      const parts = make('div.parts', tryForm(method, operation, EXAMPLES[name] ?? { path }), reference(operation));
      section.append(make('details.operation', head, parts));
    }
  }
  // The sections did not exist when the browser looked for the anchor.
  document.getElementById(location.hash.slice(1))?.scrollIntoView();
}

fetch('openapi.json').then(async (answer) => {
  const api = await answer.json();
  if (!answer.ok) throw new Error(api.detail);
  show(api);
}).catch((error) => document.querySelector('#operations').append(make('p.bad', "The API's description can't be loaded: " + error.message)));
`;
