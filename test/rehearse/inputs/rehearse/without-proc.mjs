// Loaded before cutcheck. It hides /proc, as on macOS.
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';

for (const name of ['readFileSync', 'readdirSync', 'readlinkSync']) {
  const real = fs[name];
  fs[name] = (path, ...more) => real(`${path}`.startsWith('/proc') ? `/absent${path}` : path, ...more);
}
syncBuiltinESMExports();
