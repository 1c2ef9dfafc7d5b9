/**
 * What a store prints past the variable that a kit has changed: it must not get between the replies. The test for Go is
 * in go-kit.test.ts, which compiles the kit anyway.
 */
import { cpSync, mkdtempSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { home, root, run, withTool } from './kits/tools.js';

const HELLO = '{"id":1,"op":"bye","args":{}}';
const KITS = 'conformance/adapters/templates';

withTool('python', 'in Python, a logger with the old stdout and a child process write to stderr', (t) => {
  const folder = mkdtempSync(join(home, 'prints-'));
  cpSync(join(root, KITS, 'python/cutcheck'), join(folder, 'cutcheck'), { recursive: true });
  writeFileSync(join(folder, 'adapter.py'), `import subprocess, sys
from cutcheck.serve import serve
old = sys.stdout
def bye(args, node):
    print("from a logger", file=old, flush=True)
    subprocess.run(["echo", "from a child"])
serve({"bye": bye})
`);
  const { stdout, stderr } = run('bash', ['-c', `echo '${HELLO}' | python3 adapter.py`], folder);
  t.deepEqual(JSON.parse(stdout), { id: 1, ok: {} });
  t.regex(stderr, /from a logger\nfrom a child\n/);
});

withTool('typescript', 'in TypeScript, a library that writes to stdout itself writes to stderr', (t) => {
  const folder = mkdtempSync(join(home, 'prints-'));
  writeFileSync(join(folder, 'adapter.mjs'), `import { serve } from ${JSON.stringify(join(root, 'dist', KITS, 'typescript/cutcheck/serve.js'))};
await serve({ bye: () => { process.stdout.write('from a library\\n'); console.log('from the console'); return {}; } });
`);
  const { stdout, stderr } = run('bash', ['-c', `echo '${HELLO}' | node adapter.mjs`], folder);
  t.deepEqual(JSON.parse(stdout), { id: 1, ok: {} });
  t.regex(stderr, /from a library\nfrom the console\n/);
});
