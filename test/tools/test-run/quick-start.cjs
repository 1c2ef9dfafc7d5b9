/**
 * Preloaded into every Node process of a test run. The tests start thousands, and most of them live for a second.
 * Both settings are for Node 20, and change only how fast a process runs.
 */
if (process.versions.node.startsWith('20.')) {
  const fs = process.getBuiltinModule('node:fs');

  // The module loader reads each file with four round trips to the thread pool. Only it passes just a URL.
  const { readFile } = fs.promises;
  fs.promises.readFile = async (path, options) =>
    path instanceof URL && options === undefined ? fs.readFileSync(path) : readFile(path, options);

  // The same as conformance/shared/warm-up.ts.
  process.getBuiltinModule('node:v8').setFlagsFromString('--interrupt-budget=1000000');
}
