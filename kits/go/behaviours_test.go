package samsa_test

import (
	"cmp"
	"encoding/base64"
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"samsa"
)

// scope is a test whose fatal errors can be recovered from.
type scope struct{ failedTest }
type fatal string

func (*scope) Failed() bool                      { return false }
func (*scope) Fatalf(format string, args ...any) { panic(fatal(fmt.Sprintf(format, args...))) }

func (s *scope) takeWarnings() string {
	lines := slices.DeleteFunc(s.log, func(line string) bool { return !strings.HasPrefix(line, "samsa warning: ") })
	s.log = nil
	return strings.Join(lines, "\n")
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

// TestBehaviours runs kits/behaviours.json, which the Node API and all kits must satisfy.
func TestBehaviours(t *testing.T) {
	var table []struct {
		Name      string
		OwnBroker *struct{ FailOnWarnings bool }
		Steps     []struct {
			Do     []any
			Equals any
			Fails  string
			Warns  string
		}
	}
	check(json.Unmarshal(must(os.ReadFile(cmp.Or(os.Getenv("SAMSA_BEHAVIOURS"), "../behaviours.json"))), &table))
	cluster := samsa.Start(t, "--brokers", "3", "--set", "default.replication.factor=1", "--set", "broker.session.timeout.ms=9000")
	cluster.Timeout = 200 * time.Millisecond
	for _, behaviour := range table {
		t.Run(behaviour.Name, func(t *testing.T) {
			cluster := cluster
			if own := behaviour.OwnBroker; own != nil && own.FailOnWarnings {
				cluster = samsa.Isolated(t, "--fail-on-warnings")
			} else if own != nil {
				cluster = samsa.Isolated(t)
			}
			test := &scope{failedTest{TB: t}}
			defer test.end()
			broker := cluster.For(test)
			directory := t.TempDir()
			for _, step := range behaviour.Steps {
				if step.Do[0] == "nextTest" {
					test.end()
					broker = cluster.For(test)
					continue
				}
				result, failure := perform(test, directory, broker, step.Do)
				if (failure == "") != (step.Fails == "") || !strings.Contains(string(failure), step.Fails) {
					t.Fatalf("%v: got the failure %q, want %q", step.Do, failure, step.Fails)
				}
				if warned := test.takeWarnings(); (warned == "") != (step.Warns == "") || !strings.Contains(warned, step.Warns) {
					t.Fatalf("%v: got the warning %q, want %q", step.Do, warned, step.Warns)
				}
				if step.Equals != nil {
					expect(t, string(must(json.Marshal(result))), string(must(json.Marshal(step.Equals))))
				}
			}
		})
	}
}

func perform(test *scope, directory string, broker *samsa.Broker, call []any) (result any, failure fatal) {
	defer func() {
		cause := recover()
		if failure, _ = cause.(fatal); cause != nil && failure == "" {
			panic(cause)
		}
	}()
	text := func(i int) string { return call[i].(string) }
	number := func(i int) int { return int(call[i].(float64)) }
	spec := func(i int) samsa.Spec { return call[i].(map[string]any) }
	options, _ := call[len(call)-1].(map[string]any)
	mapRecords := func(convert func(samsa.Record) any) (values []any) {
		for _, record := range broker.Records(text(1)) {
			values = append(values, convert(record))
		}
		return values
	}
	switch call[0] {
	case "reset":
		broker.Reset()
	case "seed":
		broker.Seed(spec(1))
	case "writeFile":
		check(os.WriteFile(filepath.Join(directory, text(1)), []byte(text(2)), 0o600))
	case "seedFile":
		path := filepath.Join(directory, text(1))
		check(os.WriteFile(path, []byte(text(2)), 0o600))
		broker.SeedFile(path)
	case "produce":
		broker.ProduceRecords(text(1), spec(3), spec(2))
	case "produceMany":
		broker.Produce(text(1), slices.Repeat([]string{"a"}, number(2))...)
	case "produceHex":
		broker.ProduceRecords(text(1), nil, samsa.Spec{"value": must(hex.DecodeString(text(2)))})
	case "sendListGroups":
		send(broker, "0000000a0010000000000007ffff", number(1))
	case "sendHex":
		send(broker, text(1), 1)
	case "endTest":
		test.end()
	case "recordCount":
		result = len(broker.RecordsWith(text(1), options))
	case "shareRecordCount":
		result = len(broker.ShareRecordsWith(text(1), options))
	case "requestCount":
		result = len(broker.RequestsWith(text(1), options))
	case "hexValues":
		result = mapRecords(func(record samsa.Record) any {
			raw := must(base64.StdEncoding.DecodeString(record.ValueBase64))
			return fmt.Sprintf("%x", cmp.Or(string(raw), record.Value))
		})
	case "decodedValues":
		result = mapRecords(func(record samsa.Record) any { return record.DecodedValue })
	case "waitForMessages":
		result = len(broker.WaitForMessagesWith(text(1), number(2), options))
	case "waitForProcessed":
		if len(call) > 2 {
			broker.WaitForProcessed(text(1), text(2))
		} else {
			broker.WaitForAllProcessed(text(1))
		}
	case "waitForIdle":
		if len(call) > 1 {
			broker.WaitForIdle(text(1))
		} else {
			broker.WaitForIdle()
		}
	case "waitForCommit":
		broker.WaitForCommitWith(text(1), text(2), int64(number(3)), options)
	case "waitForGroup":
		broker.WaitForGroupWith(text(1), number(2), options)
	case "waitForIdleWithoutGroups":
		optional := *broker
		optional.AllowNoGroups = true
		optional.WaitForIdle()
	case "waitForAssignment":
		broker.WaitForAssignmentWith(text(1), options)
	case "waitForShareRecords":
		result = len(broker.WaitForShareRecordsWith(text(1), number(2), text(3), options))
	case "lag":
		result = broker.Lag(text(1))
	case "hexRecords":
		result = hexRecords(broker.FullRecords(text(1), nil))
	case "firstMetadata":
		first := broker.WaitForFullRecords(text(1), 1, nil)[0]
		result = []any{first.Timestamp.UnixMilli(), first.TimestampType, first.ProducerID, first.ProducerEpoch, first.IsTransactional}
	case "firstDelivery":
		first := broker.FullShareRecords(text(1), nil)[0]
		result = []any{first.Delivery.State, first.Delivery.Count, hexOf(first.Value)}
	case "fault":
		broker.Fault(text(1), spec(2))
	case "redeliver":
		broker.Redeliver(text(1), spec(2))
	case "expireLocks":
		broker.ExpireLocksWith(text(1), options)
	case "reportHas":
		result = strings.Contains(broker.Report(), text(1))
	case "post":
		broker.Call("POST", text(1), call[2], nil)
	default:
		panic(fmt.Sprintf("unknown operation %v", call[0]))
	}
	return result, ""
}

func hexOf(bytes []byte) any {
	if bytes == nil {
		return nil
	}
	return hex.EncodeToString(bytes)
}

func hexRecords(records []samsa.FullRecord) (rows [][]any) {
	for _, record := range records {
		row := []any{hexOf(record.Key), hexOf(record.Value)}
		for _, header := range record.Headers {
			row = append(row, header.Name, hexOf(header.Value))
		}
		rows = append(rows, row)
	}
	return rows
}

func send(broker *samsa.Broker, request string, count int) {
	connection := must(net.Dial("tcp", strings.Split(broker.BootstrapServers, ",")[0]))
	defer connection.Close()
	for range count {
		must(connection.Write(must(hex.DecodeString(request))))
		var size int32
		check(binary.Read(connection, binary.BigEndian, &size))
		must(io.CopyN(io.Discard, connection, int64(size)))
	}
}
