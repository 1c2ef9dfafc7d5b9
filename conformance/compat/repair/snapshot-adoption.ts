/** `cutcheck/repair/snapshot-adoption` as released. */
export * from '../../../src/repair/snapshot-adoption.js';
export {
  snapshotCutover as cutoverReached, cutoverAfterInstall as cutoverAdopted, switchAfterInstall as switchAdopted,
  sidecarAfterInstall as sidecarAdopted,
} from '../../../src/repair/snapshot-adoption.js';
