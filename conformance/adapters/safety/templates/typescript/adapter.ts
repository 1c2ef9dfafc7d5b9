/** The store as a process, for `cutcheck run`, `explore` and `replay`. */
import { serveAdapter } from 'cutcheck';
import { adapter } from './store.js';

await serveAdapter(adapter);
