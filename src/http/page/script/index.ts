/**
 * The dashboard's script: browser JavaScript in strings, concatenated into one scope. Data from the server is always
 * inserted as text, never as HTML.
 */

import { BASE } from './base.js';
import { BROWSER } from './browser.js';
import { CHART_LINES } from './chart-lines.js';
import { CHARTS } from './charts.js';
import { CLUSTER } from './cluster.js';
import { COMMAND } from './command.js';
import { CURSOR } from './cursor.js';
import { EDITOR } from './editor.js';
import { ELEMENT_EDITOR } from './element-editor.js';
import { ELEMENTS } from './elements.js';
import { FORMS } from './forms.js';
import { GROUPS } from './groups.js';
import { HEALTH } from './health.js';
import { ITEM_EDITOR } from './item-editor.js';
import { LIST } from './list.js';
import { ORDERED } from './ordered.js';
import { PANELS } from './panels.js';
import { PARTITIONING } from './partitioning.js';
import { POLL } from './poll.js';
import { SORTED_SET } from './sorted-set.js';
import { STREAM } from './stream.js';
import { TIMELINE } from './timeline.js';
import { VALUE } from './value.js';

export const DASHBOARD_SCRIPT = [
  BASE,
  TIMELINE,
  CHART_LINES,
  CHARTS,
  CURSOR,
  HEALTH,
  PANELS,
  CLUSTER,
  PARTITIONING,
  FORMS,
  EDITOR,
  VALUE,
  ELEMENTS,
  ELEMENT_EDITOR,
  LIST,
  SORTED_SET,
  STREAM,
  ORDERED,
  ITEM_EDITOR,
  GROUPS,
  BROWSER,
  COMMAND,
  POLL,
].join('');
