package main

import (
	"context"
	"os"
	"strings"
	"time"

	"github.com/IBM/sarama"
	"github.com/segmentio/kafka-go"
)

type marker struct{}

func (marker) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (marker) Cleanup(sarama.ConsumerGroupSession) error { return nil }

func (marker) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for message := range claim.Messages() {
		session.MarkMessage(message, "")
	}
	return nil
}

func consumeWithSarama(running context.Context) error {
	config := sarama.NewConfig()
	config.Consumer.IsolationLevel = sarama.ReadCommitted
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	config.Consumer.Group.Heartbeat.Interval = 500 * time.Millisecond
	group, err := sarama.NewConsumerGroup(strings.Split(os.Args[1], ","), "sarama", config)
	if err != nil {
		return err
	}
	defer group.Close()
	for err == nil && running.Err() == nil {
		err = group.Consume(running, []string{"orders"}, marker{})
	}
	return err
}

func consumeWithKafkaGo(running context.Context) error {
	reader := kafka.NewReader(kafka.ReaderConfig{
		Brokers:           strings.Split(os.Args[1], ","),
		GroupID:           "kafka-go",
		Topic:             "ledger",
		MaxWait:           time.Second,
		HeartbeatInterval: 500 * time.Millisecond,
	})
	defer reader.Close()
	for {
		if _, err := reader.ReadMessage(running); err != nil {
			return err
		}
	}
}
