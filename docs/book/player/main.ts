/// <reference lib="dom" />
/** The script of the player: defines the element, and gives a test the engine. */
import { content } from './content.js';
import { play } from './engine.js';
import { CutRun } from './element.js';
import { startPage } from './page.js';
import { startReport } from './report.js';

if (customElements.get('cut-run') === undefined) customElements.define('cut-run', CutRun);
Object.assign(globalThis, { cutcheck: { play } });

const place = document.getElementById('cutcheck-player');
if (place !== null) startPage(place);
const report = document.getElementById('cutcheck-report');
if (report !== null) startReport(report.textContent, content.scenarios);
