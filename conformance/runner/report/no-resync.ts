/** Why a play ends at the resync of a store that has none, as `repair/keys-first` permits under `proposal`. */
export const NO_RESYNC = 'the store does not support "sidecar.resync", so the play ended there';
