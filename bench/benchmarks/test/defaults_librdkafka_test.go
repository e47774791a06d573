//go:build mocks

package typicaltest

import (
	"flag"
	"testing"
	"time"

	"github.com/confluentinc/confluent-kafka-go/v2/kafka"
)

func subscribe(t *testing.T, config kafka.ConfigMap) *kafka.Consumer {
	config["bootstrap.servers"], config["group.id"] = flag.Arg(0), flag.Arg(1)
	consumer, err := kafka.NewConsumer(&config)
	check(t, err)
	check(t, consumer.Subscribe(flag.Arg(1), nil))
	return consumer
}

// TestDefaultLibrdkafka produces and consumes a record. Its arguments are an address and a topic.
func TestDefaultLibrdkafka(t *testing.T) {
	topic := flag.Arg(1)
	started := time.Now()
	producer, err := kafka.NewProducer(&kafka.ConfigMap{"bootstrap.servers": flag.Arg(0)})
	check(t, err)
	delivered := make(chan kafka.Event, 1)
	partition := kafka.TopicPartition{Topic: &topic, Partition: kafka.PartitionAny}
	check(t, producer.Produce(&kafka.Message{TopicPartition: partition, Value: []byte(topic)}, delivered))
	check(t, (<-delivered).(*kafka.Message).TopicPartition.Error)
	producer.Close()
	consumer := subscribe(t, kafka.ConfigMap{"auto.offset.reset": "earliest"})
	message, err := consumer.ReadMessage(30 * time.Second)
	check(t, err)
	checkValue(t, message.Value, topic)
	time.Sleep(idle)
	check(t, consumer.Close())
	printMs(time.Since(started) - idle)
}

// TestSecondMember measures the time until the second member of a KIP-848 group owns a partition.
func TestSecondMember(t *testing.T) {
	var members []*kafka.Consumer
	join := func() {
		member := subscribe(t, kafka.ConfigMap{"group.protocol": "consumer"})
		t.Cleanup(func() { member.Close() })
		members = append(members, member)
		for {
			for _, each := range members {
				each.Poll(5)
			}
			assignment, err := member.Assignment()
			check(t, err)
			if len(assignment) > 0 {
				return
			}
		}
	}
	join()
	time.Sleep(idle)
	started := time.Now()
	join()
	printMs(time.Since(started))
}
