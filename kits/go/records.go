package samsa

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"unicode/utf8"
)

// The most records per partition that the control API returns in one response.
const pageRecords = 10000

// Record is a record as consumers see it. Key and Value are decoded as UTF-8; null becomes "".
// FullRecord has the exact bytes, and distinguishes null from empty.
type Record struct {
	Topic      string
	Partition  int
	Offset     int64
	Key, Value string
	Headers    []Header
	// KeyBase64 and ValueBase64 are set if the bytes are not valid UTF-8.
	KeyBase64, ValueBase64 string
	// DecodedKey and DecodedValue are set if the bytes decode with the registered schema that they reference.
	// They have the types of json.Unmarshal; a number that a float64 would round is a string.
	DecodedKey, DecodedValue any
}

// Header is a record header.
type Header struct{ Name, Value string }

type records struct{ Records []Record }

// Produce writes one record for each value.
func (b *Broker) Produce(topic string, values ...string) {
	b.t.Helper()
	list := make([]Spec, len(values))
	for i, value := range values {
		list[i] = Spec{"value": value}
	}
	b.ProduceRecords(topic, nil, list...)
}

// ProduceRecords writes records such as Spec{"key": "a", "value": []byte{1}}. In schemas, "keySchema" and
// "valueSchema" name the subjects to serialize with; nil selects those of the topic's seed.
func (b *Broker) ProduceRecords(topic string, schemas Spec, records ...Spec) {
	b.t.Helper()
	body := Spec{"records": records}
	maps.Copy(body, schemas)
	b.Call("POST", topicPath(topic, "/records"), withBytes(body), nil)
}

// withBytes marks byte slices, and strings that are not UTF-8, as binary. JSON encoding would change both.
func withBytes(value any) any {
	switch value := value.(type) {
	case []byte:
		if value != nil {
			return Spec{"base64": value}
		}
	case string:
		if !utf8.ValidString(value) {
			return withBytes([]byte(value))
		}
	case map[string]any:
		return withBytes(Spec(value))
	case Spec:
		result := maps.Clone(value)
		for name, member := range value {
			result[name] = withBytes(member)
		}
		return result
	case []Spec:
		return eachWithBytes(value)
	case []map[string]any:
		return eachWithBytes(value)
	case []any:
		return eachWithBytes(value)
	}
	return value
}

func eachWithBytes[T any](values []T) []any {
	result := make([]any, len(values))
	for i, value := range values {
		result[i] = withBytes(value)
	}
	return result
}

// Records returns all records of a topic that are visible to consumers, by partition and offset.
func (b *Broker) Records(topic string) []Record {
	b.t.Helper()
	return b.RecordsWith(topic, nil)
}

// RecordsWith is like Records, with options.
// The options are "partition", "from", "max" (per partition) and "isolation".
func (b *Broker) RecordsWith(topic string, options Spec) []Record {
	b.t.Helper()
	return readRecords[Record](b, topic, options)
}

func (r Record) partition() int { return r.Partition }

// readRecords reads all pages of a topic.
func readRecords[R interface{ partition() int }](b *Broker, topic string, options Spec) []R {
	b.t.Helper()
	all := []R{}
	first := Spec{"decode": true, "max": math.MaxInt32}.with(options)
	for pending := []Spec{first}; len(pending) > 0; pending = pending[1:] {
		query := pending[0]
		left, err := strconv.Atoi(fmt.Sprint(query["max"]))
		if err != nil {
			b.t.Fatalf("samsa: the option max must be an integer, got %v", query["max"])
		}
		var page struct {
			Records []R
			Next    []struct{ Partition, From int64 }
		}
		b.Call("GET", topicPath(topic, "/records"+query.with(Spec{"max": min(left, pageRecords)}).query()), nil, &page)
		all = append(all, page.Records...)
		if left <= pageRecords {
			continue
		}
		for _, next := range page.Next {
			pending = append(pending, query.with(Spec{"partition": next.Partition, "from": next.From, "max": left - pageRecords}))
		}
	}
	slices.SortStableFunc(all, func(a, b R) int { return a.partition() - b.partition() })
	return all
}

// WaitForMessages waits until a topic has at least count records, and returns them.
func (b *Broker) WaitForMessages(topic string, count int) []Record {
	b.t.Helper()
	return b.WaitForMessagesWith(topic, count, nil)
}

// WaitForMessagesWith is like WaitForMessages, with options.
// The options are those of RecordsWith.
func (b *Broker) WaitForMessagesWith(topic string, count int, options Spec) []Record {
	b.t.Helper()
	var found records
	b.wait("messages", Spec{"topic": topic, "count": count, "decode": true}.with(options), &found)
	return found.Records
}
