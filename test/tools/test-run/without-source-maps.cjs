/**
 * Preloaded only while coverage is collected. Node 20 would then read the source maps of all modules in each process,
 * and write them out again, which nearly doubles the cost of a start. c8 finds the maps by itself.
 * Only the comment that names the map changes. It keeps its length, since coverage is merged by offsets.
 */
if (process.versions.node.startsWith('20.') && process.env.NODE_V8_COVERAGE && !process.sourceMapsEnabled) {
  const fs = process.getBuiltinModule('node:fs');
  const { readFile } = fs.promises;
  fs.promises.readFile = async (path, options) => {
    // Only the module loader passes just a URL.
    if (!(path instanceof URL) || options !== undefined) return readFile(path, options);
    const source = fs.readFileSync(path);
    const comment = source.lastIndexOf('\n//# sourceMappingURL=');
    if (comment >= 0) source.write('\n//-', comment);
    return source;
  };
}
