package typicaltest

import (
	"context"
	"flag"
	"fmt"
	"testing"
	"time"

	"github.com/IBM/sarama"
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

// saramaHandler passes on the values of a sarama consumer group.
type saramaHandler chan []byte

func (saramaHandler) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (saramaHandler) Cleanup(sarama.ConsumerGroupSession) error { return nil }
func (values saramaHandler) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for message := range claim.Messages() {
		session.MarkMessage(message, "")
		values <- message.Value
	}
	return nil
}

// TestDefaultSarama produces and consumes a record. Its arguments are an address and a topic.
func TestDefaultSarama(t *testing.T) {
	addresses, topic := []string{flag.Arg(0)}, flag.Arg(1)
	started := time.Now()
	producer, err := sarama.NewSyncProducer(addresses, nil)
	check(t, err)
	_, _, err = producer.SendMessage(&sarama.ProducerMessage{Topic: topic, Value: sarama.StringEncoder(topic)})
	check(t, err)
	check(t, producer.Close())
	config := sarama.NewConfig()
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	group, err := sarama.NewConsumerGroup(addresses, topic, config)
	check(t, err)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	values, ended := make(saramaHandler), make(chan error)
	go func() { ended <- group.Consume(ctx, []string{topic}, values) }()
	select {
	case value := <-values:
		checkValue(t, value, topic)
	case err := <-ended:
		t.Fatalf("the consumer ended without a record: %v", err)
	}
	time.Sleep(idle)
	cancel()
	check(t, <-ended)
	check(t, group.Close())
	printMs(time.Since(started) - idle)
}
