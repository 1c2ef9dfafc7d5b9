/** `cutcheck/node/registry-table` as released: a table took the record of operations first. */
import * as now from '../../../src/node/registry-table.js';
import type { StoreRow } from '../../../src/ports/store.js';

export type { RowDecoders } from '../parts.js';
export class RegistryTable extends now.RegistryTable {
  constructor(_parts: unknown, rows: readonly StoreRow[]) {
    super(rows);
  }
}
