// Package typicaltest runs the same test repeatedly against one kind of broker. For each run, it prints the
// durations of the phases in milliseconds, as a JSON array.
package typicaltest

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"
	"samsa"
)

const recordCount = 100

var tests = flag.Int("tests", 2, "number of tests")

// versions limits the request versions of all clients.
var versions = kversion.Stable()

// A fixture provides a broker with an empty topic until the test ends, and returns the broker's address.
type fixture func(t *testing.T, topic string) string

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// connect returns a client with short delays, so that the results show the broker's time instead of the client's.
func connect(t *testing.T, address string, options ...kgo.Opt) *kgo.Client {
	client, err := kgo.NewClient(append(options,
		kgo.SeedBrokers(address),
		kgo.MaxVersions(versions),
		kgo.UnknownTopicRetries(-1),
		kgo.ProducerLinger(0),
		kgo.DisableClientMetrics(),
		kgo.MetadataMinAge(10*time.Millisecond),
		kgo.RetryBackoffFn(func(int) time.Duration { return 10 * time.Millisecond }),
	)...)
	check(t, err)
	t.Cleanup(client.Close)
	return client
}

func runTest(t *testing.T, name string, setUp fixture, endPhase func()) {
	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
	defer cancel()
	address := setUp(t, name)
	endPhase()

	records := make([]*kgo.Record, recordCount)
	for i := range records {
		records[i] = &kgo.Record{Topic: name, Value: fmt.Appendf(nil, "%0100d", i)}
	}
	check(t, connect(t, address).ProduceSync(ctx, records...).FirstErr())
	endPhase()

	consumer := connect(t, address, kgo.ConsumerGroup(name), kgo.ConsumeTopics(name), kgo.DisableAutoCommit())
	for consumed := 0; consumed < recordCount; {
		fetches := consumer.PollFetches(ctx)
		check(t, fetches.Err())
		consumed += fetches.NumRecords()
	}
	endPhase()

	check(t, consumer.CommitUncommittedOffsets(ctx))
	if offset := consumer.CommittedOffsets()[name][0].Offset; offset != recordCount {
		t.Fatalf("committed offset %d instead of %d", offset, recordCount)
	}
	endPhase()
}

func runSuite(t *testing.T, setUp fixture) {
	for i := 0; i < *tests && !t.Failed(); i++ {
		var phases []float64
		started := time.Now()
		endPhase := func() {
			phases = append(phases, time.Since(started).Seconds()*1000)
			started = time.Now()
		}
		name := fmt.Sprintf("orders-%d", i)
		t.Run(name, func(t *testing.T) { runTest(t, name, setUp, endPhase) })
		endPhase()
		check(t, json.NewEncoder(os.Stdout).Encode(phases))
	}
}

// TestSamsa starts one broker with the Go kit, and resets it for each test.
func TestSamsa(suite *testing.T) {
	var broker *samsa.Broker
	runSuite(suite, func(t *testing.T, topic string) string {
		if broker == nil {
			broker = samsa.Start(suite)
		}
		broker.For(t).Topics(topic)
		return broker.BootstrapServers
	})
}

// TestIsolated starts a broker for each test with the Go kit.
func TestIsolated(suite *testing.T) {
	runSuite(suite, func(t *testing.T, topic string) string {
		broker := samsa.Isolated(t)
		broker.Topics(topic)
		return broker.BootstrapServers
	})
}

// TestKit prints the ms that an isolated broker takes to start, and that a keep-topics scope takes to begin and end.
func TestKit(suite *testing.T) {
	for range *tests {
		suite.Run("broker", func(t *testing.T) {
			started := time.Now()
			broker := samsa.Isolated(t)
			start := time.Since(started)
			broker.ResetMode = samsa.ResetKeepTopics
			broker.Produce("orders", "a")
			started = time.Now()
			t.Run("scope", func(t *testing.T) { broker.For(t) })
			fmt.Printf("[%f, %f]\n", start.Seconds()*1000, time.Since(started).Seconds()*1000)
		})
	}
}

// TestKafka uses a running broker, and deletes each test's topic, which also deletes its committed offsets.
func TestKafka(suite *testing.T) {
	address := os.Getenv("BOOTSTRAP_SERVERS")
	admin := connect(suite, address)
	runSuite(suite, func(t *testing.T, topic string) string {
		create := kmsg.NewPtrCreateTopicsRequest()
		create.Topics = []kmsg.CreateTopicsRequestTopic{{Topic: topic, NumPartitions: 1, ReplicationFactor: 1}}
		created, err := create.RequestWith(suite.Context(), admin)
		check(t, err)
		check(t, kerr.ErrorForCode(created.Topics[0].ErrorCode))
		t.Cleanup(func() {
			remove := kmsg.NewPtrDeleteTopicsRequest()
			remove.Topics = []kmsg.DeleteTopicsRequestTopic{{Topic: &topic}}
			removed, err := remove.RequestWith(suite.Context(), admin)
			check(t, err)
			check(t, kerr.ErrorForCode(removed.Topics[0].ErrorCode))
		})
		return address
	})
}
