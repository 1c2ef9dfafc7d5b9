/** Released functions take a design that may lack the optional rules. */
import { withDefaults, type Complete } from '../../src/base/optional-rules.js';

/** The same function, for a design of type `Rules`. */
export const completing = <Rules extends object>() =>
  <Args extends unknown[], Answer>(now: (design: Complete<Rules>, ...args: Args) => Answer) => {
    const released = (design: Rules, ...args: Args): Answer => now(withDefaults(design), ...args);
    return Object.defineProperty(released, 'length', { value: now.length });
  };
