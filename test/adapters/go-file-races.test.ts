/** A race preempts a Go store between reading a file and replacing it. */
import { before } from '../support/go-races.js';
import { emptyListOf, judge } from '../support/judge.js';
import { preemptibleGoStore, type Edit } from '../support/stores.js';
import { withGo } from '../support/with-go.js';

/** The compaction raises the watermark in the sidecar's file. The variable RAISE says how. */
const RAISES_IN_THE_FILE: readonly Edit[] = [
  ['raise.go', null, `package main
    import ("encoding/json"; "os"; "strings")
    func has(habit string) bool { return strings.Contains(os.Getenv("RAISE"), habit) }
    func readFile(path string) (s sidecar) {
      text, _ := os.ReadFile(path)
      _ = json.Unmarshal(text, &s)
      return s
    }
    func (n *node) raiseInFile() {
      path, index := n.disk.path(sidecarFile), n.state.Applied
      if !n.sidecar.exists() || n.sidecar.Index >= index && !has("always") { return }
      raise := func() {
        s := readFile(path)
        s.Index = max(s.Index, index)
        text, _ := json.Marshal(s)
        if has("in place") { _ = os.WriteFile(path, text, 0o600); return }
        draft, _ := os.CreateTemp(n.disk.root, "")
        _, _ = draft.Write(text)
        _ = draft.Close()
        cutover := n.sidecar.Cutover
        _ = os.Rename(draft.Name(), path)
        if has("hangs") && n.sidecar.Cutover != cutover { select {} }
      }
      if has("unlocked") { n.unlocked(raise) } else { raise() }
      n.sidecar = readFile(path)
    }`],
  before('base_snapshot.go', 'next := n.state\n\treply.Through', 'n.raiseInFile()'),
];

const RACE = 'preempt/pairs/compaction/cutover/plaintext/pipelined';

const judgeRaise = (RAISE: string) =>
  judge(preemptibleGoStore, RAISES_IN_THE_FILE, [`${RACE}/*`], { env: { RAISE }, baseline: emptyListOf('0.14.0') });

withGo('a watermark that is raised under the lock passes', async (t) => {
  t.like(await judgeRaise('always'), { failures: [], summary: { passed: 4 } });
});

for (const [habits, check, call] of [
  ['unlocked', 'safe-with-watermark', 'os.Rename'],
  ['unlocked, always, in place', 'safe', 'os.WriteFile'],
] as const) {
  withGo(`without the lock it fails at ${call}, which is new to a list of 0.14.0`, async (t) => {
    const { failures: [first], baseline } = await judgeRaise(habits);
    t.is(first?.check, `${RACE}/${check}`);
    t.true(first?.got.includes(`preempted before the file operation ${call}`), first?.got);
    t.deepEqual([...new Set(baseline?.differing.map(({ since }) => since))], ['0.15.0']);
  });
}

withGo("a hang after a file operation is new to that list, also if only the adapter's check reports it", async (t) => {
  const options = { env: { RAISE: 'unlocked, always, hangs' }, baseline: emptyListOf('0.14.0') };
  const { baseline } = await judge(preemptibleGoStore, RAISES_IN_THE_FILE, [`${RACE}/restarts*`],
    { ...options, profile: 'proposal' });
  t.like(baseline?.differing, [{ check: 'adapter/finishes-scenarios', since: '0.15.0' }]);
});
