/** A node that ends itself after a step of the cutover, as `kill -9` would: `dying.js --dies PHASE`, with options of `cutcheck node` behind it. */
import { parseArgs } from 'node:util';
import { compositions } from '../../../conformance/adapters/reference/designs/compositions.js';
import { designOf } from '../../../src/node/design.js';
import { addressOf, addressText } from '../../../src/server/listen.js';
import { peerOf } from '../../../src/server/peers.js';
import { startNode } from '../../../src/server/running-node.js';
import { tellingSteps } from './steps.js';

const text = { type: 'string', default: '' } as const;
const { values } = parseArgs({ options: { dies: text, data: text, kek: text, id: text, listen: text, composition: text, groups: text, peer: { ...text, default: [], multiple: true } } });

const rules = compositions[values.composition as keyof typeof compositions];
const running = await startNode({
  data: values.data, kek: values.kek, raftId: values.id, listen: addressOf('--listen', values.listen), tls: null, groups: Number(values.groups) || null,
  peers: values.peer.map((peer) => peerOf('--peer', peer)), tell: (line) => { console.error(line); },
  design: tellingSteps(designOf(rules), (phase) => { if (phase === values.dies) process.kill(process.pid, 'SIGKILL'); }),
});
process.on('SIGTERM', () => { void running.close().then(() => process.exit()); });
console.log(`ready address=${addressText(running.address)}`);
console.error((await running.halted).message);
process.exit(1);
