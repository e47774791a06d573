package samsa

import "time"

// FullRecord is a record with its exact bytes and all its metadata.
type FullRecord struct {
	Topic     string
	Partition int
	Offset    int64
	// Key and Value are nil if they are null, as the value of a tombstone is. Empty ones are not nil.
	Key, Value []byte
	// Headers are in their original order. A name can repeat.
	Headers []FullHeader
	// DecodedKey and DecodedValue are as in Record.
	DecodedKey, DecodedValue any
	Timestamp                time.Time
	// TimestampType is "CreateTime" or "LogAppendTime".
	TimestampType string
	// ProducerID is -1 if the producer is not idempotent.
	ProducerID      int64
	ProducerEpoch   int
	IsTransactional bool
	// Delivery is set only by FullShareRecords.
	Delivery *Delivery
}

// FullHeader is a record header with its exact bytes. Value is nil if it is null.
type FullHeader struct {
	Name  string
	Value []byte
}

// Delivery is the state of a record in a share group.
type Delivery struct {
	// State is as in SharedRecord.
	State string
	// Count is the number of times the record was delivered to the group.
	Count int
	// MemberID and LockedUntil are set while the record is acquired.
	MemberID    string
	LockedUntil time.Time
}

// FullRecords is like RecordsWith, with exact bytes and all metadata. The options can be nil.
func (b *Broker) FullRecords(topic string, options Spec) []FullRecord {
	b.t.Helper()
	return fullRecords(readRecords[apiRecord](b, topic, options))
}

// WaitForFullRecords is like WaitForMessagesWith, with exact bytes and all metadata. The options can be nil.
func (b *Broker) WaitForFullRecords(topic string, count int, options Spec) []FullRecord {
	b.t.Helper()
	var found struct{ Records []apiRecord }
	b.wait("messages", Spec{"topic": topic, "count": count, "decode": true}.with(options), &found)
	return fullRecords(found.Records)
}

// FullShareRecords is like ShareRecordsWith, with exact bytes and all metadata. The options can be nil.
func (b *Broker) FullShareRecords(group string, options Spec) []FullRecord {
	b.t.Helper()
	var found struct{ Records []apiRecord }
	b.Call("GET", shareRecordsPath(group, options), nil, &found)
	return fullRecords(found.Records)
}

// apiRecord is a record of the control API. It shadows the fields of FullRecord that need a conversion.
type apiRecord struct {
	FullRecord
	Key, Value             *string
	KeyBase64, ValueBase64 []byte
	Headers                []struct {
		Name        string
		Value       *string
		ValueBase64 []byte
	}
	TimestampMs     int64
	State, MemberID string
	DeliveryCount   int
	LockedUntilMs   *int64
}

func (r apiRecord) partition() int { return r.Partition }

func (r apiRecord) full() FullRecord {
	record := r.FullRecord
	record.Key = exactBytes(r.Key, r.KeyBase64)
	record.Value = exactBytes(r.Value, r.ValueBase64)
	record.Timestamp = time.UnixMilli(r.TimestampMs)
	for _, header := range r.Headers {
		record.Headers = append(record.Headers, FullHeader{header.Name, exactBytes(header.Value, header.ValueBase64)})
	}
	if r.State != "" {
		record.Delivery = &Delivery{State: r.State, Count: r.DeliveryCount, MemberID: r.MemberID}
		if r.LockedUntilMs != nil {
			record.Delivery.LockedUntil = time.UnixMilli(*r.LockedUntilMs)
		}
	}
	return record
}

func fullRecords(records []apiRecord) []FullRecord {
	result := make([]FullRecord, len(records))
	for i, record := range records {
		result[i] = record.full()
	}
	return result
}

func exactBytes(text *string, binary []byte) []byte {
	if binary != nil || text == nil {
		return binary
	}
	return []byte(*text)
}
