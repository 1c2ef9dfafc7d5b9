/** Why a check of a restore has no verdict. It stands apart from `gaps.ts`, which the player must not import. */

export const CHAIN_REMEDY = 'keep the chain in your state machine, and return it from "state"; '
  + 'an older kit also needs cutcheck init --update';

export const UNVERIFIED_RESTORE = `a kit's chain cannot show the content of a restored state; ${CHAIN_REMEDY}`;
