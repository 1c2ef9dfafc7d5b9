package cutcheck

import (
	"encoding/json"
	"os"
	"os/exec"
	"strings"
	"testing"
)

// Test runs the suite, with a subtest for each fixed scenario and one for the random schedules. Call it from a
// top-level test: the suite starts that test again as its adapter. $CUTCHECK names the command, if it is not in PATH.
func Test(t *testing.T, adapter NodeAdapter) {
	if os.Getenv("CUTCHECK_SERVE") != "" {
		Main(adapter)
	}
	command := os.Getenv("CUTCHECK")
	if command == "" {
		command = "cutcheck"
	}
	var scenarios []struct{ ID string }
	listed, err := exec.Command(command, "list", "--profile", "safety", "--json").Output()
	if err == nil {
		err = json.Unmarshal(listed, &scenarios)
	}
	if err != nil {
		t.Fatalf("%s list: %v; put cutcheck in PATH, or set CUTCHECK to its path", command, err)
	}
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	test := "-test.run=^" + t.Name() + "$"
	run := func(name, pattern string) {
		t.Run(name, func(t *testing.T) {
			suite := exec.Command(command, "run", "--profile", "safety", "--run", pattern, "--", self, test)
			suite.Env = append(os.Environ(), "CUTCHECK_SERVE=1")
			output, err := suite.CombinedOutput()
			if suite.ProcessState.ExitCode() == 5 {
				t.Skipf("%s", output)
			} else if err != nil {
				t.Fatalf("%v\n%s", err, output)
			}
			t.Logf("%s", output)
		})
	}
	for _, scenario := range scenarios {
		if !strings.HasPrefix(scenario.ID, "safety/random/") {
			run(strings.TrimPrefix(scenario.ID, "safety/"), scenario.ID)
		}
	}
	run("random", "safety/random/*")
}
