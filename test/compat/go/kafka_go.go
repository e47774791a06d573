package main

import (
	"context"
	"io"
	"time"

	"github.com/segmentio/kafka-go"
)

// Longer than any idle wait of the profile fast.
const recordDelay = time.Second

// Creates a topic, and writes its only record after recordDelay.
func writeLater(bootstrap, topic string) {
	check(saramaTopic(bootstrap, topic, 1).Close())
	time.AfterFunc(recordDelay, func() {
		saramaWrite(bootstrap, saramaConfig(), saramaMessages(topic, []string{"late"}))
	})
}

// Conn.ReadMessage sends one Fetch, and reports an empty response as a timeout.
func kafkaGoReadMessage(bootstrap, topic string) any {
	writeLater(bootstrap, topic)
	conn := must(kafka.DialLeader(context.Background(), "tcp", bootstrap, topic, 0))
	check(conn.SetReadDeadline(time.Now().Add(timeout)))
	return report{"value": string(must(conn.ReadMessage(1e6)).Value)}
}

func kafkaGoFetch(bootstrap, topic string) any {
	writeLater(bootstrap, topic)
	client := kafka.Client{Addr: kafka.TCP(bootstrap)}
	request := kafka.FetchRequest{Topic: topic, MinBytes: 1, MaxBytes: 1e6, MaxWait: timeout}
	response := must(client.Fetch(context.Background(), &request))
	record := must(response.Records.ReadRecord())
	return report{"value": string(must(io.ReadAll(record.Value)))}
}
