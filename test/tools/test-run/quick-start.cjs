/**
 * Preloaded into every Node process of a test run. The tests start thousands, and most of them live for a second.
 * The settings are for Node 20, and change only how fast a process starts.
 */
if (process.versions.node.startsWith('20.')) {
  const fs = process.getBuiltinModule('node:fs');
  const isCovered = process.env.NODE_V8_COVERAGE !== undefined;

  const moduleSource = (url) => {
    // zod loads its messages in some sixty languages, one module each.
    if (url.pathname.endsWith('/zod/v4/locales/index.js')) return Buffer.from("export { default as en } from './en.js';");
    const source = fs.readFileSync(url);
    // Under coverage, each process would read all source maps and write them out again; c8 finds them by itself.
    // The comment keeps its length, since coverage is merged by offsets.
    const comment = isCovered && !process.sourceMapsEnabled ? source.lastIndexOf('\n//# sourceMappingURL=') : -1;
    if (comment >= 0) source.write('\n//-', comment);
    return source;
  };

  // The module loader reads each file with four round trips to the thread pool. Only it passes just a URL.
  const { readFile } = fs.promises;
  fs.promises.readFile = async (path, options) =>
    path instanceof URL && options === undefined ? moduleSource(path) : readFile(path, options);

  // The same as conformance/shared/warm-up.ts.
  process.getBuiltinModule('node:v8').setFlagsFromString('--interrupt-budget=300000');
}
