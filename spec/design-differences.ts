/** Where cutcheck departs from the design document, apart from its repairs. Markdown, for docs/design-map.md. */
export const DIFFERENCES: readonly string[] = [
  '**A follower may refuse the RPC (§6.1),** as `6E-1/follower-call` says. The document requires it to forward.',
  '**The drain may end once the writes are appended (§2.2, §6.2),** which already puts them before the cutover entry '
  + '(`6E-2/barrier-2-drain`). The document waits until they are applied.',
  '**A write may wait at the closed gate (§2.2, §6.2),** as `6E-2/barrier-1-block` says. The document refuses it.',
  '**The epoch test (§6.3).** There, `GetCapability` fails below a minimum epoch that is defined nowhere. '
  + "In our reading, the cutover RPC fails if a member's epoch is below its registry row.",
  '**The guard on `GetSidecarState` (§3.3)** has no clause. The reference cannot report an epoch out of range: '
  + 'registry rows store 16 bits, and a larger epoch in the sidecar prevents the start.',
  "**A snapshot header of 0** passes `6E-3/cutover-divergence`. That exception comes from elastickv's code.",
  '**No check sees that a refusal names the incapable member (§6.1).** The clause requires it, '
  + 'but the protocol has the name only in free text.',
  '**The default group (§2.1)** does not exist here. `6E-1/single-group` and `repair/groups` replace it.',
  '**No clause** specifies the subcommand (§3.1), which is `cutcheck admin` here, '
  + 'or says that only an operator starts a cutover (§7).',
  "**Four of our repairs are [rules of the parent design](../spec/README.md#sources).** elastickv's code lacks them, "
  + 'and `proposal` follows the code.',
];
