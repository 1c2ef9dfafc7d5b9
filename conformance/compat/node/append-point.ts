/** `cutcheck/node/append-point` as released. */
import type { LogEntry } from '../../../src/base/log-entry.js';
import { AppendPoint as Point } from '../../../src/node/append-point.js';
import type { AppendedForm } from '../../../src/repair/append-rule.js';

export class AppendPoint extends Point {
  /** @param standing told where the entry is going to stand */
  override place(data: Uint8Array, form: AppendedForm, standing: (entry: LogEntry) => void = () => {}): LogEntry {
    const entry = super.place(data, form);
    standing(entry);
    return entry;
  }

  /** Gives an entry its place, and stores it. @throws Refusal as both do */
  async put(data: Uint8Array, form: AppendedForm, standing: (entry: LogEntry) => void): Promise<LogEntry> {
    const entry = this.place(data, form, standing);
    await this.store();
    return entry;
  }
}
