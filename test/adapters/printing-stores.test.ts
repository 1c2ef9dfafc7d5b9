/** What a store prints past the variable that a kit has changed: it must not get between the replies. */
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

withTool('go', 'in Go, a logger that was made before the adapter writes to stderr', (t) => {
  const folder = mkdtempSync(join(home, 'prints-'));
  cpSync(join(root, 'conformance/adapters/go-kit'), join(folder, 'cutcheck'), { recursive: true });
  writeFileSync(join(folder, 'go.mod'), 'module store\n\ngo 1.19\n');
  writeFileSync(join(folder, 'main.go'), `package main

import (
	"log"
	"os"

	"store/cutcheck"
)

var logger = log.New(os.Stdout, "", 0)

func main() {
	cutcheck.Main(cutcheck.Adapter{Declare: func(*cutcheck.HelloReply) { logger.Print("from a logger") }})
}
`);
  const hello = JSON.stringify({ id: 1, op: 'hello', args: { kek: '42'.repeat(32), data_root: folder } });
  const { stdout, stderr } = run('bash', ['-c', `echo '${hello}' | go run .`], folder);
  t.is((JSON.parse(stdout) as { readonly id: number }).id, 1, stderr);
  t.regex(stderr, /from a logger\n/);
});
