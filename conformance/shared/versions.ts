/** The order of the versions of cutcheck, which decides what is new to a list of known failures. */
export const compareVersions = new Intl.Collator('en', { numeric: true }).compare;

/** Is a version before another? */
export const isOlder = (version: string, other: string): boolean => compareVersions(version, other) < 0;
