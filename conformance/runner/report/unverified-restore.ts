/** Why a check of a restore has no verdict. It stands apart from `gaps.ts`, which the player must not import. */
export const UNVERIFIED_RESTORE = "a kit's chain cannot show the content of a restored state";
