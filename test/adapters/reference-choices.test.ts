import test from 'ava';
import { cutcheck } from '../support/command.js';
import { home } from './kits/tools.js';

test.serial('a composition declares the optional halts only if it has them', async (t) => {
  const selection = ['--run', 'damage/header-of-an-encrypted-entry/*', '--run', 'damage/header-of-the-cutover-entry/*'];
  for (const [composition, verdict] of Object.entries({ repaired: 'conformant', upstream: 'nothing-ran' })) {
    const options = ['--json', '--slow', '10', '--profile', 'repaired', '--composition', composition];
    const { stdout } = await cutcheck(['run', ...options, ...selection], { cwd: home });
    t.like(JSON.parse(stdout), { verdict });
  }
});
