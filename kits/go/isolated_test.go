package samsa_test

import (
	"fmt"
	"strings"
	"testing"

	"samsa"
)

func TestParallelTestsHaveTheirOwnBrokers(t *testing.T) {
	for i := range 8 {
		t.Run(fmt.Sprint(i), func(t *testing.T) {
			broker := samsa.Isolated(t)
			broker.Produce("orders", t.Name())
			t.Parallel()
			expect(t, responds(t, broker.BootstrapServers), true)
			expect(t, values(broker.Records("orders")), []string{t.Name()})
		})
	}
}

func TestEachKindOfReset(t *testing.T) {
	for mode, want := range map[samsa.ResetMode]string{samsa.ResetAll: "b@0", samsa.ResetKeepTopics: "b@1", samsa.ResetNone: "a@0"} {
		shared := samsa.Isolated(t)
		shared.ResetMode = mode
		shared.Produce("orders", "a")
		shared.For(t).Produce("orders", "b")
		first := shared.Records("orders")[0]
		expect(t, fmt.Sprintf("%s@%d", first.Value, first.Offset), want)
	}
}

func TestASubtestCannotDeleteTheDataOfAParallelOne(t *testing.T) {
	shared := samsa.Isolated(t)
	t.Run("first", func(t *testing.T) {
		broker := shared.For(t)
		broker.Produce("orders", "a")
		t.Parallel()
		expect(t, values(broker.Records("orders")), []string{"a"})
	})
	t.Run("second", func(t *testing.T) {
		defer func() { expect(t, strings.Contains(fmt.Sprint(recover()), "/first is running"), true) }()
		shared.For(&scope{failedTest{TB: t}})
	})
}

func TestAFaultThatNeverFiredFailsTheTest(t *testing.T) {
	for name, start := range map[string]func(testing.TB, ...string) *samsa.Broker{"Isolated": samsa.Isolated, "Start": samsa.Start} {
		t.Run(name, func(t *testing.T) {
			test := &scope{failedTest{TB: t}}
			start(test).Fault("drop", samsa.Spec{"api": "Produce", "topic": "odrers"})
			last := len(test.cleanups) - 1
			end := test.cleanups[last]
			test.cleanups = test.cleanups[:last]
			defer test.end()
			defer func() { expect(t, strings.Contains(fmt.Sprint(recover()), "never fired"), true) }()
			end()
		})
	}
}

func TestASubtestsResetFailsForAFaultOfItsParent(t *testing.T) {
	shared := samsa.Isolated(t)
	shared.Fault("drop", samsa.Spec{"api": "Produce"})
	defer func() { expect(t, strings.Contains(fmt.Sprint(recover()), "a reset removed it"), true) }()
	shared.For(&scope{failedTest{TB: t}})
}

func TestAPollingWaitFailsAtItsTimeout(t *testing.T) {
	test := &scope{failedTest{TB: t}}
	defer test.end()
	polls := 0
	defer func() { expect(t, strings.Contains(fmt.Sprint(recover()), "waited 200 ms") && polls > 1, true) }()
	samsa.Isolated(test).WaitForAssignmentPolling("billing", samsa.Spec{"timeoutMs": 200}, func() []string {
		polls++
		return nil
	})
}
