/** Opens a database with the addon that confirm.sh has built beside this file. */
import { fileURLToPath } from 'node:url';
import Database from './package/lib/index.js';

const nativeBinding = fileURLToPath(new URL('addon.node', import.meta.url));

export const openDatabase = (file) => new Database(file, { nativeBinding });
