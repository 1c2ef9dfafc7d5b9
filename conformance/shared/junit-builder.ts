/** The library that writes junit.xml. It is large, and a command that writes none does not load it. */
import { createRequire } from 'node:module';
import type { Builder } from 'junit-report-builder';

export const newJunit = (): Builder => (createRequire(import.meta.url)('junit-report-builder') as Builder).newBuilder();
