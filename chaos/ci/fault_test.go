// SPDX-License-Identifier: GPL-2.0-only

// Faults in Go tests: active once fault() returns, removed by the function that it returns, or at the end of the test.
// Uses the network namespaces of README.md.
package fault

import (
	"os/exec"
	"strings"
	"sync"
	"testing"
)

func fault(t *testing.T, spec ...string) (heal func()) {
	t.Helper()
	// --for bounds the fault if the test is killed before it can stop it.
	args := append(append([]string{"inject"}, spec...), "--for", "60s", "--detach")
	out, err := exec.Command("chaos", args...).Output()
	if err != nil {
		t.Fatalf("chaos %s: %v", strings.Join(args, " "), err)
	}
	var once sync.Once
	heal = func() {
		once.Do(func() {
			if err := exec.Command("chaos", "stop", strings.TrimSpace(string(out))).Run(); err != nil {
				t.Errorf("chaos stop: %v", err)
			}
		})
	}
	t.Cleanup(heal)
	return heal
}

func reaches(address string) bool {
	return exec.Command("ip", "netns", "exec", "a", "ping", "-q", "-c", "1", "-W", "1", address).Run() == nil
}

func TestPartition(t *testing.T) {
	heal := fault(t, "partition", "--from", "netns:a", "--to", "netns:b")
	if reaches("192.0.2.2") {
		t.Error("the partition has no effect")
	}
	heal()
	if !reaches("192.0.2.2") {
		t.Error("the partition did not heal")
	}
}
