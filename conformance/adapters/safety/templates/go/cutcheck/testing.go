package cutcheck

import (
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"
)

// report is the part of report.json that the subtests need.
type report struct {
	Headline, Problem, Stack string
	NotTested                []string `json:"not_tested"`
	Notes                    []string
	Cases                    []struct {
		ID, Verdict, Needs, Untested, Missing string
		Reached                               *bool
	}
	Failures []struct {
		Case, Property, Got, Scenario, Stack string
		SameAs                               string `json:"same_as"`
		Steps                                []string
	}
}

// Serving says whether Test has started this process as its adapter. Test then calls Main. A test that wants Main
// elsewhere, as inside synctest.Test, calls it first.
func Serving() bool { return os.Getenv("CUTCHECK_SERVE") != "" }

// Test runs the suite, with a subtest for each scenario and each random schedule. Call it from a top-level test: the
// suite starts that test again as its adapter. $CUTCHECK names the command, if it is not in PATH.
func Test(t *testing.T, adapter anyAdapter) {
	if Serving() {
		Main(adapter)
	}
	disableCache()
	var cases []struct{ ID string }
	if err := suite(t, &cases, "list"); err != nil {
		t.Fatal(err)
	}
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	// Subtests pause in Parallel until all have started. So one run of the suite serves those that -run selects.
	var selected []string
	var once sync.Once
	var result report
	run := func() {
		if len(selected) == 2*len(cases) {
			selected = nil
		}
		err = suite(t, &result, "run", append(selected, "--", self, "-test.run=^"+regexp.QuoteMeta(t.Name())+"$")...)
		if err != nil {
			t.Error(err)
		} else if result.Problem != "" {
			t.Errorf("%s\n%s", result.Problem, result.Stack)
		} else {
			t.Logf("%s\nNot tested:\n  %s\n%s",
				result.Headline, strings.Join(result.NotTested, "\n  "), strings.Join(result.Notes, "\n"))
		}
	}
	for _, one := range cases {
		id := one.ID
		t.Run(strings.TrimPrefix(id, "safety/"), func(t *testing.T) {
			selected = append(selected, "--run", id)
			t.Parallel()
			once.Do(run)
			result.judge(t, id)
		})
	}
}

// disableCache keeps go test from caching the result, which depends on a cutcheck outside the module. go test caches
// only a run that leaves the list of the files that it has read.
func disableCache() {
	if list := flag.Lookup("test.testlogfile"); list != nil && list.Value.String() != "" {
		_ = os.Remove(list.Value.String())
	}
}

func (r *report) judge(t *testing.T, id string) {
	for _, failure := range r.Failures {
		if failure.Case == id {
			var steps strings.Builder
			for i, step := range failure.Steps {
				fmt.Fprintf(&steps, "%3d. %s\n", i+1, step)
			}
			details := strings.TrimSpace(failure.Stack + "\n" + failure.Scenario)
			if len(failure.Steps) == 0 && failure.SameAs != "" {
				details = strings.TrimSpace(details + "\nThe steps are with " + failure.SameAs)
			}
			t.Fatalf("\n%sViolated %q: %s\n%s", &steps, failure.Property, failure.Got, details)
		}
	}
	for _, one := range r.Cases {
		switch {
		case one.ID != id:
		case one.Reached != nil && !*one.Reached:
			t.Skipf("not tested: the scenario did not reach its state (missing: %s)", one.Missing)
		case one.Verdict == "passed":
			return
		case one.Untested != "":
			t.Skip("not tested:", one.Untested)
		case one.Verdict == "unsupported":
			t.Skip("it needs", one.Needs)
		default:
			t.Skip("not run: the suite has stopped early")
		}
	}
	if len(r.Cases) == 0 || r.Problem != "" {
		t.Skip("not run: the suite has stopped early")
	}
	t.Skip("it is for stores of another kind, or on another library")
}

// suite runs a subcommand of cutcheck, and decodes what it prints. The exit code adds nothing to a report.
func suite(t *testing.T, result any, subcommand string, args ...string) error {
	name := os.Getenv("CUTCHECK")
	if name == "" {
		name = "cutcheck"
	}
	command := exec.Command(name, append([]string{subcommand, "--profile", "safety", "--json"}, args...)...)
	var stdout, stderr bytes.Buffer
	command.Env = append(os.Environ(), "CUTCHECK_SERVE=1")
	command.Stdout, command.Stderr = &stdout, &stderr
	if err := command.Start(); err != nil {
		return fmt.Errorf("%v; put cutcheck in PATH, or set CUTCHECK to its path", err)
	}
	if !awaitBeforeTimeout(t, command) {
		return fmt.Errorf("%s %s: stopped before the timeout of go test; raise -timeout", name, subcommand)
	}
	if json.Unmarshal(stdout.Bytes(), result) != nil {
		return fmt.Errorf("%s %s: expected JSON, got none (%v)\n%s", name, subcommand, command.ProcessState, &stderr)
	}
	return nil
}

// awaitBeforeTimeout returns false if it had to stop the command. The timeout of go test ends only this process.
func awaitBeforeTimeout(t *testing.T, command *exec.Cmd) bool {
	deadline, limited := t.Deadline()
	if !limited {
		_ = command.Wait()
		return true
	}
	left := time.Until(deadline)
	margin := left / 4
	if margin > 5*time.Second {
		margin = 5 * time.Second
	}
	stop := time.AfterFunc(left-margin, func() { _ = command.Process.Signal(syscall.SIGTERM) })
	_ = command.Wait()
	return stop.Stop()
}
