/** The Python kit marks a programming error as a panic, and no error that may be a refusal. */
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { root, withTool } from './kits/tools.js';

const ADAPTER = `
from cutcheck.serve import serve
class NoSuchKey(KeyError): pass
def refuse(args, node): raise NoSuchKey()
serve({"index": lambda args, node: [][0], "type": lambda args, node: None + 1, "refuse": refuse})
`;

withTool('python', 'the Python kit marks panics', (t) => {
  const input = ['index', 'type', 'refuse'].map((op, id) => `${JSON.stringify({ id, op, args: {} })}\n`).join('');
  const cwd = join(root, 'conformance/adapters/templates/python');
  const { stdout } = spawnSync('python3', ['-B', '-c', ADAPTER], { cwd, input, encoding: 'utf8' });
  const replies = stdout.trim().split('\n').map((line): unknown => JSON.parse(line));
  t.like(replies, [true, true, false].map((panic) => ({ fault: { panic } })));
});
