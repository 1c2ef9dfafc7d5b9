/** The commands of the suite by their names: each is in a file of its own, which is loaded when it is needed. */
export const COMMANDS = {
  run: () => import('./run.js'), init: () => import('./init.js'), explore: () => import('./explore.js'), replay: () => import('./replay.js'), list: () => import('./list.js'), show: () => import('./show.js'), explain: () => import('./explain.js'),
  vectors: () => import('./vectors.js'), selftest: () => import('./selftest.js'), model: () => import('./model.js'), check: () => import('./check.js'), trace: () => import('./trace.js'),
  book: () => import('./book.js'),
} as const;
