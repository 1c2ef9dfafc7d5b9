package cutcheck

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"sync"
	"testing"
)

// report is the part of report.json that the subtests need.
type report struct {
	Headline, Problem string
	NotTested         []string `json:"not_tested"`
	Notes             []string
	Cases             []struct{ ID, Verdict string }
	Failures          []struct {
		Case, Property, Got, Scenario string
		Steps                         []string
	}
}

// Test runs the suite, with a subtest for each scenario and each random schedule. Call it from a top-level test: the
// suite starts that test again as its adapter. $CUTCHECK names the command, if it is not in PATH.
func Test(t *testing.T, adapter NodeAdapter) {
	if os.Getenv("CUTCHECK_SERVE") != "" {
		Main(adapter)
	}
	var cases []struct{ ID string }
	if err := suite(&cases, "list"); err != nil {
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
		err = suite(&result, "run", append(selected, "--", self, "-test.run=^"+regexp.QuoteMeta(t.Name())+"$")...)
		if err != nil {
			t.Error(err)
		} else if result.Problem != "" {
			t.Error(result.Problem)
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

func (r *report) judge(t *testing.T, id string) {
	for _, failure := range r.Failures {
		if failure.Case == id {
			var steps strings.Builder
			for i, step := range failure.Steps {
				fmt.Fprintf(&steps, "%3d. %s\n", i+1, step)
			}
			t.Fatalf("\n%sViolated %q: %s\n%s", &steps, failure.Property, failure.Got, failure.Scenario)
		}
	}
	for _, one := range r.Cases {
		if one.ID == id && one.Verdict == "passed" {
			return
		} else if one.ID == id && one.Verdict == "unsupported" {
			t.Skip("it needs an optional interface that the store lacks")
		}
	}
	t.Skip("not run: the suite has stopped at an earlier failure")
}

// suite runs a subcommand of cutcheck, and decodes what it prints. The exit code adds nothing to a report.
func suite(result any, subcommand string, args ...string) error {
	name := os.Getenv("CUTCHECK")
	if name == "" {
		name = "cutcheck"
	}
	command := exec.Command(name, append([]string{subcommand, "--profile", "safety", "--json"}, args...)...)
	var stderr bytes.Buffer
	command.Env, command.Stderr = append(os.Environ(), "CUTCHECK_SERVE=1"), &stderr
	output, err := command.Output()
	if command.ProcessState == nil {
		return fmt.Errorf("%v; put cutcheck in PATH, or set CUTCHECK to its path", err)
	}
	if json.Unmarshal(output, result) != nil {
		return fmt.Errorf("%s %s: expected JSON, got none (%v)\n%s", name, subcommand, command.ProcessState, &stderr)
	}
	return nil
}
