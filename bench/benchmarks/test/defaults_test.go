package typicaltest

import (
	"flag"
	"fmt"
	"testing"
	"time"

	kafkago "github.com/segmentio/kafka-go"
)

// idle is the time for which a consumer runs after its record. It is not counted.
const idle = 100 * time.Millisecond

func printMs(duration time.Duration) {
	fmt.Println(duration.Seconds() * 1000)
}

func checkValue(t *testing.T, value []byte, expected string) {
	if string(value) != expected {
		t.Fatalf("received %q instead of %q", value, expected)
	}
}

// TestDefaultKafkaGo produces and consumes a record. Its arguments are an address and a topic.
func TestDefaultKafkaGo(t *testing.T) {
	address, topic := flag.Arg(0), flag.Arg(1)
	started := time.Now()
	writer := kafkago.Writer{Addr: kafkago.TCP(address), Topic: topic}
	check(t, writer.WriteMessages(t.Context(), kafkago.Message{Value: []byte(topic)}))
	check(t, writer.Close())
	reader := kafkago.NewReader(kafkago.ReaderConfig{Brokers: []string{address}, Topic: topic, GroupID: topic})
	message, err := reader.ReadMessage(t.Context())
	check(t, err)
	checkValue(t, message.Value, topic)
	time.Sleep(idle)
	check(t, reader.Close())
	printMs(time.Since(started) - idle)
}
