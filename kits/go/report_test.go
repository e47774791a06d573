package samsa_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"samsa"
)

// failedTest is a test that has failed. It records its log, and its cleanups run on request.
type failedTest struct {
	testing.TB
	log      []string
	cleanups []func()
}

func (f *failedTest) Failed() bool     { return true }
func (f *failedTest) Cleanup(c func()) { f.cleanups = append(f.cleanups, c) }
func (f *failedTest) Logf(format string, args ...any) {
	f.log = append(f.log, fmt.Sprintf(format, args...))
}

func (f *failedTest) end() {
	cleanups := f.cleanups
	f.cleanups = nil
	for _, cleanup := range slices.Backward(cleanups) {
		cleanup()
	}
}

func TestEachFailureIsReportedOnceAndLeavesNothingBehind(t *testing.T) {
	parent := &failedTest{TB: t}
	shared := samsa.Start(parent, "--clock", "virtual")
	var states [2][3]any
	for run := range states {
		subtest := &failedTest{TB: t}
		broker := shared.For(subtest)
		for i, path := range []string{"/clock", "/topics", "/faults"} {
			broker.Call("GET", path, nil, &states[run][i])
		}
		broker.Topics("orders")
		broker.Produce("orders", "a")
		broker.AdvanceClock(time.Hour)
		broker.Fault("drop", samsa.Spec{"api": "Produce", "topic": "odrers"}).Stop()
		subtest.end()
		expect(t, len(subtest.log), 1)
		expect(t, strings.Count(subtest.log[0], "orders: 1 record"), 1)
		expect(t, strings.Count(subtest.log[0], "odrers"), 1)
	}
	parent.end()
	expect(t, states[1], states[0])
	expect(t, len(parent.log), 0)
}
