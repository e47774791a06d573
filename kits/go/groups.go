package samsa

import (
	"math"
	"net/url"
	"time"
)

// Lag returns the total consumer lag of a group, in records.
func (b *Broker) Lag(group string) int64 {
	b.t.Helper()
	var offsets struct{ Lag *int64 }
	b.Call("GET", "/groups/"+url.PathEscape(group)+"/offsets", nil, &offsets)
	if offsets.Lag == nil {
		b.t.Fatalf("samsa: the lag of group %s is unknown: a partition has no leader", group)
	}
	return *offsets.Lag
}

// WaitForGroup waits until a group has the given number of members.
func (b *Broker) WaitForGroup(group string, members int) {
	b.t.Helper()
	b.WaitForGroupWith(group, members, nil)
}

// WaitForGroupWith is like WaitForGroup, with options.
// The option "state" also requires a state, such as "Stable".
func (b *Broker) WaitForGroupWith(group string, members int, options Spec) {
	b.t.Helper()
	b.wait("group", Spec{"groupId": group, "members": members}.with(options), nil)
}

// WaitForAssignment waits until the members of a group fetch from all partitions of their topics.
func (b *Broker) WaitForAssignment(group string) {
	b.t.Helper()
	b.WaitForAssignmentWith(group, nil)
}

// WaitForAssignmentWith is like WaitForAssignment, with options.
// The options are "topics", "clientId" and "fetching".
func (b *Broker) WaitForAssignmentWith(group string, options Spec) {
	b.t.Helper()
	b.wait("assignment", Spec{"groupId": group}.with(options), nil)
}

// pollPause is the pause between two polls, which may return immediately.
const pollPause = 5 * time.Millisecond

// WaitForAssignmentPolling is like WaitForAssignmentWith, for a consumer that fetches only while the test polls it.
// It calls poll repeatedly in this goroutine, and returns the records of all calls. poll must not block for long.
func (b *Broker) WaitForAssignmentPolling[T any](group string, options Spec, poll func() []T) []T {
	b.t.Helper()
	body := Spec{"groupId": group, "timeoutMs": b.Timeout.Milliseconds()}.with(options)
	done := make(chan error, 1)
	go func() { done <- b.call("POST", "/wait/assignment", body, nil) }()
	var records []T
	for {
		records = append(records, poll()...)
		select {
		case err := <-done:
			b.failOn(err)
			return records
		case <-time.After(pollPause):
		}
	}
}

// WaitForCommit waits until a group has committed this offset, or a later one, in any partition of a topic.
func (b *Broker) WaitForCommit(group, topic string, offset int64) {
	b.t.Helper()
	b.WaitForCommitWith(group, topic, offset, nil)
}

// WaitForCommitWith is like WaitForCommit, with options.
// The option "partition" selects one partition.
func (b *Broker) WaitForCommitWith(group, topic string, offset int64, options Spec) {
	b.t.Helper()
	b.wait("commit", Spec{"groupId": group, "topic": topic, "offset": offset}.with(options), nil)
}

// WaitForProcessed waits until a group has committed all records of a topic.
func (b *Broker) WaitForProcessed(group, topic string) {
	b.t.Helper()
	b.wait("processed", Spec{"groupId": group, "topic": topic, "allowSkipped": b.AllowSkipped}, nil)
}

// WaitForAllProcessed is like WaitForProcessed, for all topics that the group consumes.
func (b *Broker) WaitForAllProcessed(group string) {
	b.t.Helper()
	b.wait("processed", Spec{"groupId": group, "allowSkipped": b.AllowSkipped}, nil)
}

// WaitForIdle waits until the groups have processed all records, and no transaction is open.
// They must be running (default: all groups with members; without AllowNoGroups, a test that has written records needs one).
func (b *Broker) WaitForIdle(groups ...string) {
	b.t.Helper()
	spec := Spec{"allowSkipped": b.AllowSkipped, "settleMs": b.Settle.Milliseconds()}
	if groups != nil {
		spec["groups"] = groups
	} else if b.AllowNoGroups {
		spec["groups"] = []string{}
	}
	b.wait("idle", spec, nil)
}

// SharedRecord is a record with its delivery state in a share group.
type SharedRecord struct {
	Record
	// State is "available", "acquired", "acknowledged" or "archived" (rejected, or over the delivery limit).
	State string
	// DeliveryCount is the number of times the record was delivered to the group.
	DeliveryCount int
}

type sharedRecords struct{ Records []SharedRecord }

// ShareRecords returns all records of a share group with their delivery state.
func (b *Broker) ShareRecords(group string) []SharedRecord {
	b.t.Helper()
	return b.ShareRecordsWith(group, nil)
}

// ShareRecordsWith is like ShareRecords, with options.
// The options are "topic", "partition", "state", "deliveryCount" and "max".
func (b *Broker) ShareRecordsWith(group string, options Spec) []SharedRecord {
	b.t.Helper()
	var found sharedRecords
	b.Call("GET", shareRecordsPath(group, options), nil, &found)
	return found.Records
}

func shareRecordsPath(group string, options Spec) string {
	query := Spec{"decode": true, "max": math.MaxInt32}.with(options)
	return "/share-groups/" + url.PathEscape(group) + "/records" + query.query()
}

// WaitForShareRecords waits until count records of a share group are in the given state, and returns them.
func (b *Broker) WaitForShareRecords(group string, count int, state string) []SharedRecord {
	b.t.Helper()
	return b.WaitForShareRecordsWith(group, count, state, nil)
}

// WaitForShareRecordsWith is like WaitForShareRecords, with options.
// The options are those of ShareRecordsWith.
func (b *Broker) WaitForShareRecordsWith(group string, count int, state string, options Spec) []SharedRecord {
	b.t.Helper()
	var found sharedRecords
	b.wait("share-records", Spec{"groupId": group, "count": count, "state": state, "decode": true}.with(options), &found)
	return found.Records
}

// ExpireLocks expires all acquisition locks of a share group.
func (b *Broker) ExpireLocks(group string) {
	b.t.Helper()
	b.ExpireLocksWith(group, nil)
}

// ExpireLocksWith is like ExpireLocks, with options.
// The options "topic", "partition" and "offset" select records.
func (b *Broker) ExpireLocksWith(group string, options Spec) {
	b.t.Helper()
	b.Call("POST", "/share-groups/"+url.PathEscape(group)+"/expire-locks", Spec{}.with(options), nil)
}
