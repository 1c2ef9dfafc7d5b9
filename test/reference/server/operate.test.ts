/** What operators do to a group, with little data: `npm run operate` does the same with much. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { memberRows } from '../../tools/operate/member-rows.js';
import { Scene } from '../../tools/operate/scene.js';
import { sizeRows } from '../../tools/operate/size-rows.js';

const home = mkdtempSync(join(tmpdir(), 'cutcheck-operate-'));
const scene = new Scene(home, { data: { keys: 2_000, bytes: 841 }, long: { keys: 12, bytes: 2 ** 20 - 64 }, awayMs: 1_000, limitMs: 300_000, busy: true });
test.afterEach.always(() => scene.clear());
test.after.always(() => rmSync(home, { recursive: true, force: true }));

for (const [name, { says, run }] of Object.entries({ ...sizeRows, ...memberRows })) {
  test.serial(`${name}: ${says}`, async (t) => {
    t.timeout(900_000);
    try {
      t.log(await run(scene));
      t.pass();
    } catch (error) {
      t.log(scene.group?.said.slice(-30).join('\n'));
      throw error;
    }
  });
}
