package samsa_test

import (
	"testing"
	"time"

	"samsa"
)

// These declarations compile only while the signatures of 0.5.0 are unchanged. Users repeat them in
// interfaces and function types, which even an additional variadic parameter breaks.

var _, _ func(testing.TB, ...string) *samsa.Broker = samsa.Start, samsa.Isolated

var _ interface {
	AdvanceClock(by time.Duration)
	Call(method, path string, body, result any)
	Evict(groupID string, members samsa.Spec) int
	ExpireLocks(group string)
	Fault(kind string, spec samsa.Spec) *samsa.Fault
	FenceProducer(transactionalID string)
	For(t testing.TB) *samsa.Broker
	Lag(group string) int64
	Produce(topic string, values ...string)
	ProduceRecords(topic string, schemas samsa.Spec, records ...samsa.Spec)
	Rebalance(groupID string) int
	Records(topic string) []samsa.Record
	Redeliver(groupID string, records samsa.Spec) int
	Report() string
	Requests(api string) []samsa.Request
	Reset()
	Restart()
	Seed(seed samsa.Spec)
	SeedFile(path string)
	ShareRecords(group string) []samsa.SharedRecord
	Snapshot() (restore func())
	Topics(names ...string)
	WaitForAssignment(group string)
	WaitForCommit(group, topic string, offset int64)
	WaitForGroup(group string, members int)
	WaitForIdle(groups ...string)
	WaitForMessages(topic string, count int) []samsa.Record
	WaitForProcessed(group, topic string)
	WaitForRequest(api string, match samsa.Spec) samsa.Request
	WaitForShareRecords(group string, count int, state string) []samsa.SharedRecord
} = (*samsa.Broker)(nil)

var _ interface {
	Hits() int
	Resume()
	Stop()
	Wait()
} = (*samsa.Fault)(nil)
