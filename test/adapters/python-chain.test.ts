/** The Python kit carries the chain from the node that takes a snapshot to the node that installs it. */
import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { chained, EMPTY_CHAIN } from '../../conformance/suite/oracle/chain.js';
import { home, root, run, withTool } from './kits/tools.js';

/** n1 applies a write. n2 installs its snapshot, and n3 one that nobody has taken. Both apply the next write. */
const PROGRAM = `
import json, sys
sys.dont_write_bytecode = True
sys.path.insert(0, sys.argv[1])
from cutcheck import replicas

class Store:
    def __init__(self, place): self.applied = self.last = 0
    def append(self, entries): self.last = entries[-1].index
    def state(self): return {"applied": self.applied, "last": self.last}
    def apply(self, index, give):
        give(b"write")
        self.applied = index
    def install(self, args): self.applied = self.last = int(args["index"])

kit = replicas("store", Store, {}, operations={
    "snapshot.take": lambda store, args: {"index": store.applied, "term": 1, "data": ""},
    "snapshot.install": Store.install,
})

def write(node, index):
    kit["append"]({"entries": [{"index": index, "term": 1, "type": "normal", "data": ""}]}, node)
    kit["commit"]({"to": index}, node)
    kit["apply"]({}, node)
    return kit["state"]({}, node).get("chain")

kit["hello"]({"kek": "00", "profile": "repaired"}, None)
for node in ("n1", "n2", "n3"):
    kit["open"]({"directory": sys.argv[2] + "/" + node, "sync": False}, node)
write("n1", 1)
snapshot = kit["snapshot.take"]({}, "n1")
kit["snapshot.install"](snapshot, "n2")
kit["snapshot.install"]({**snapshot, "term": 2}, "n3")
print(json.dumps([write("n2", 2), write("n3", 2)]))
`;

withTool('python', 'the Python kit keeps the chain across an install, and reports none that it cannot know', (t) => {
  const kit = join(root, 'conformance/adapters/templates/python');
  const { stdout, stderr } = run('python3', ['-c', PROGRAM, kit, mkdtempSync(join(home, 'nodes-'))]);
  t.is(stderr, '');
  const chain = [1n, 2n].reduce((before, index) => chained(before, index, Buffer.from('write')), EMPTY_CHAIN);
  t.deepEqual(JSON.parse(stdout), [Buffer.from(chain).toString('hex'), null]);
});
