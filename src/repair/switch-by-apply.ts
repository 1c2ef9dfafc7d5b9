/**
 * The switch by apply: when a replica applies the cutover entry, it turns its wrap switch on.
 *
 * Implements repair/switch-by-apply (spec/repair/switch-by-apply.md).
 */

/**
 * The wrap switch after the cutover entry was applied.
 *
 * @clause repair/switch-by-apply repair/applied-means-sealing
 */
export const switchAfterApply = (): boolean => true;
