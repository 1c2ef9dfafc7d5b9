// Runs before the build, so it is plain JavaScript. Without the compiler it says what to type, and fails.
import { existsSync } from 'node:fs';
import process from 'node:process';
import { URL } from 'node:url';

if (!existsSync(new URL('../../node_modules/typescript-7', import.meta.url))) {
  process.stderr.write('cutcheck cannot be built: its development dependencies are not installed.\n'
    + 'npm leaves them out with NODE_ENV=production or --omit=dev. Type:\n\n  npm ci --include=dev\n\n');
  process.exit(1);
}
