/** The seed of all property tests. It is fixed, so that a commit passes or fails every time. */
const text = process.env['CUTCHECK_SEED'] || '1';
if (!/^-?\d{1,10}$/.test(text)) {
  throw new Error(`CUTCHECK_SEED: expected an integer of up to ten digits, got ${JSON.stringify(text)}`);
}

export const SEED = Number(text);
