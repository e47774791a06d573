// Package samsa starts an in-memory Kafka broker for tests.
//
//	func TestOrders(t *testing.T) {
//		broker := samsa.Isolated(t)
//		// … connect the code under test to broker.BootstrapServers
//	}
//
// It runs the samsa command from the PATH or from Go's bin directory. Any error fails the test, and a failed
// test logs a report.
package samsa

import (
	"cmp"
	"fmt"
	"sync/atomic"
	"testing"
	"time"
)

// ResetMode selects the data that a reset removes.
type ResetMode string

const (
	// ResetAll recreates the topics and groups of the seed, and deletes all others. Consumers must rejoin.
	ResetAll ResetMode = "all"
	// ResetKeepTopics deletes only records and groups without members, so running consumers are unaffected.
	ResetKeepTopics ResetMode = "keep-topics"
	// ResetNone keeps all data.
	ResetNone ResetMode = "none"
)

// Broker is a running broker, which stops with its test unless it comes from Shared.
type Broker struct {
	// BootstrapServers is the host:port that clients connect to.
	BootstrapServers string
	// ControlURL is the URL of the control API, which is described at /openapi.json.
	ControlURL string
	// ControlToken is sent to the HTTP API. It is empty if the API requires none.
	ControlToken string
	// SchemaRegistryURL is the URL of the schema registry. The option "--schema-registry=0" or a clone with schemas sets it.
	SchemaRegistryURL string
	// CAFile is the path of the PEM certificate that clients must trust. It is set with the option "--tls".
	CAFile string
	// Timeout limits every wait (default: 10 seconds).
	Timeout time.Duration
	// ResetMode is the reset of For (default: ResetAll). With the other modes, Reset keeps the topics.
	ResetMode ResetMode
	// AllowSkipped makes WaitForProcessed and WaitForIdle accept records of this test that a group has skipped.
	AllowSkipped bool
	// AllowNoGroups makes WaitForIdle succeed even if no group is running.
	AllowNoGroups bool
	// Settle is the time for which the application must stay idle in WaitForIdle (default: 50 ms).
	Settle time.Duration

	t      reporter
	parent *Broker
	// reported is set once this test or one of its subtests has logged a report.
	reported *atomic.Bool
}

// Start starts a broker in a new process and stops it when the test ends. The options are passed to samsa start,
// for example "--clock", "virtual".
func Start(t testing.TB, options ...string) *Broker {
	t.Helper()
	process, err := launch(options)
	if err != nil {
		t.Fatalf("cannot start samsa: %v", err)
	}
	t.Cleanup(process.stop)
	broker := process.handle(t)
	broker.Call("POST", "/tests", Spec{"reset": ResetNone}, nil)
	t.Cleanup(func() {
		t.Helper()
		broker.reportFailure()
		broker.callAndWarn("POST", "/check", nil)
	})
	return broker
}

// Isolated is like Start, but takes milliseconds: all brokers with the same options run in one process, which
// exits with the test binary. Each has its own port, data, faults and clock, so tests can run in parallel.
func Isolated(t testing.TB, options ...string) *Broker {
	t.Helper()
	process, err := hosts.get(options, launch)
	if err != nil {
		t.Fatalf("cannot start samsa: %v", err)
	}
	var started struct {
		ID                                              int64
		BootstrapServers, ControlURL, SchemaRegistryURL string
	}
	if err := process.broker.call("POST", "/isolated-brokers", Spec{}, &started); err != nil {
		t.Fatalf("samsa: %v", err)
	}
	broker := process.handle(t)
	broker.BootstrapServers = started.BootstrapServers
	broker.ControlURL = started.ControlURL
	broker.SchemaRegistryURL = started.SchemaRegistryURL
	t.Cleanup(func() {
		t.Helper()
		broker.reportFailure()
		var stopped struct{ Warnings []string }
		if err := process.broker.call("DELETE", fmt.Sprintf("/isolated-brokers/%d", started.ID), nil, &stopped); err != nil {
			t.Fatalf("samsa: %v", err)
		}
		broker.logWarnings(stopped.Warnings)
	})
	return broker
}

// For resets the broker to its seed and returns a handle for a test or subtest. Its seeds, faults and
// changes to the clock end with it. It fails if the reset would delete the data of a parallel subtest.
func (b *Broker) For(t testing.TB) *Broker {
	t.Helper()
	broker := *b
	broker.t, broker.parent, broker.reported = t, b, new(atomic.Bool)
	var test struct {
		ID       int64
		Warnings []string
	}
	broker.Call("POST", "/tests", Spec{"reset": cmp.Or(b.ResetMode, ResetAll), "name": t.Name()}, &test)
	broker.logWarnings(test.Warnings)
	t.Cleanup(func() {
		t.Helper()
		broker.reportFailure()
		broker.callAndWarn("DELETE", fmt.Sprintf("/tests/%d", test.ID), nil)
	})
	return &broker
}

// Report describes the current test: error responses, groups and their lag, open transactions, topics that
// were never read, and faults that never fired. A failed test logs it automatically.
func (b *Broker) Report() string {
	var report struct{ Text string }
	if err := b.call("GET", "/report", nil, &report); err != nil {
		return fmt.Sprintf("Unavailable: %v", err)
	}
	return goNames.Replace(report.Text)
}

func (b *Broker) reportFailure() {
	b.t.Helper()
	if b.t.Failed() {
		b.logReport()
	}
}

func (b *Broker) logReport() {
	b.t.Helper()
	if b.reported.Swap(true) {
		return
	}
	for parent := b.parent; parent != nil; parent = parent.parent {
		parent.reported.Store(true)
	}
	b.t.Logf("samsa report\n%s", b.Report())
}

// Topics adds empty topics to the seed.
func (b *Broker) Topics(names ...string) {
	b.t.Helper()
	topics := Spec{}
	for _, name := range names {
		topics[name] = Spec{}
	}
	b.Seed(Spec{"topics": topics})
}

// Reset restores the seed and the virtual clock, and stops all faults. Clients stay connected.
// It fails the test if it removes a fault that never fired.
func (b *Broker) Reset() {
	b.t.Helper()
	b.callAndWarn("POST", fmt.Sprintf("/reset?checkFaults=true&keepTopics=%t", cmp.Or(b.ResetMode, ResetAll) != ResetAll), nil)
}

// Snapshot saves all topics, records and groups, and returns a function that restores them.
func (b *Broker) Snapshot() (restore func()) {
	b.t.Helper()
	var snapshot struct{ ID string }
	b.Call("POST", "/snapshots", nil, &snapshot)
	return func() {
		b.t.Helper()
		b.Call("POST", "/snapshots/"+snapshot.ID+"/restore", nil, nil)
	}
}

// Restart restarts the broker on the same port, keeping its data.
func (b *Broker) Restart() {
	b.t.Helper()
	b.Call("POST", "/restart", nil, nil)
}
