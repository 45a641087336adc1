/** The API page, which renders /openapi.json. */
import { $, classed, make, messageOf, muted } from '../dom.js';
import { EXAMPLES } from './examples.js';
import { type Operation, reference, type Schemas } from './reference.js';
import { tryForm } from './try.js';

interface Api {
  readonly info: { readonly version: string };
  readonly tags: readonly { readonly name: string }[];
  readonly paths: Readonly<Record<string, Readonly<Record<string, Operation>>>>;
  readonly components: { readonly schemas: Schemas };
}

/** In the order of their examples. Those without one come last. */
function operationsOf({ paths }: Api) {
  const order = Object.keys(EXAMPLES);
  const rankOf = (name: string) => (order.includes(name) ? order.indexOf(name) : order.length);
  return Object.entries(paths)
    .flatMap(([path, methods]) =>
      Object.entries(methods).map(([method, operation]) => ({ name: `${method} ${path}`, method, path, operation })),
    )
    .sort((a, b) => rankOf(a.name) - rankOf(b.name));
}

function show(api: Api): void {
  $('#version').textContent = api.info.version;
  const operations = operationsOf(api);
  for (const { name: tag } of api.tags) {
    const title = tag.charAt(0).toUpperCase() + tag.slice(1);
    const section = Object.assign(make('section', make('h2', title)), { id: tag });
    $('#groups').append(Object.assign(make('a', title), { href: `#${tag}` }));
    $('#operations').append(section);
    for (const { name, method, path, operation } of operations) {
      if (operation.tags[0] !== tag) continue;
      const verb = classed(method, make('b', method.toUpperCase()));
      const head = make('summary', verb, make('code', path), ' ', muted('span', operation.summary));
      const form = tryForm(method, operation, EXAMPLES[name] ?? { path });
      const parts = classed('parts', make('div', form, reference(operation, api.components.schemas)));
      section.append(classed('operation', make('details', head, parts)));
    }
  }
  // The sections did not exist when the browser looked for the anchor.
  document.getElementById(location.hash.slice(1))?.scrollIntoView();
}

async function load(): Promise<void> {
  const answer = await fetch('openapi.json');
  const body = await answer.json();
  if (!answer.ok) throw new Error(body.detail);
  show(body);
}

/** Every path of the API refuses OPTIONS while the API is off. */
async function showAccess(): Promise<void> {
  const answer = await fetch('v1/keys', { method: 'OPTIONS' });
  if (answer.ok) return;
  $('#off').textContent = `"Try it" is off: ${(await answer.json()).detail}.`;
  $('#off').hidden = false;
}

Promise.all([load(), showAccess()]).catch((error) => {
  $('#operations').append(classed('bad', make('p', `The API's description can't be loaded: ${messageOf(error)}`)));
});
