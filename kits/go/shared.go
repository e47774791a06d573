package samsa

import (
	"fmt"
	"log"
)

// sharedBroker retains its process, whose input the garbage collector would otherwise close.
type sharedBroker struct {
	process *process
	broker  *Broker
}

var sharedBrokers onceByOptions[sharedBroker]

// Shared returns the test binary's broker with these options, and starts it on the first call. It needs no test,
// so TestMain can call it, and it stops when the binary exits. Its methods panic on an error. In a test, call For.
func Shared(options ...string) (*Broker, error) {
	shared, err := sharedBrokers.get(options, startShared)
	if err != nil {
		return nil, fmt.Errorf("cannot start samsa: %w", err)
	}
	return shared.broker, nil
}

func startShared(options []string) (sharedBroker, error) {
	process, err := launch(options)
	if err != nil {
		return sharedBroker{}, err
	}
	return sharedBroker{process, process.handle(outsideTest{})}, nil
}

// reporter is the part of testing.TB through which a Broker reports.
type reporter interface {
	Helper()
	Failed() bool
	Logf(format string, args ...any)
	Fatalf(format string, args ...any)
}

// outsideTest is the reporter of a broker that belongs to no test.
type outsideTest struct{}

func (outsideTest) Helper()                           {}
func (outsideTest) Failed() bool                      { return false }
func (outsideTest) Logf(format string, args ...any)   { log.Printf(format, args...) }
func (outsideTest) Fatalf(format string, args ...any) { panic(fmt.Sprintf(format, args...)) }
