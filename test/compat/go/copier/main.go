// An exactly-once copier and two consumers for ../../diagnoses/correct-clients.full.test.ts.
package main

import (
	"bufio"
	"context"
	"fmt"
	"log"
	"os"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

func copyOrders(running context.Context, transactionalID string) error {
	session, err := kgo.NewGroupTransactSession(
		kgo.SeedBrokers(strings.Split(os.Args[1], ",")...),
		kgo.ConsumerGroup("franz-go"),
		kgo.ConsumeTopics("orders"),
		kgo.TransactionalID(transactionalID),
		kgo.FetchIsolationLevel(kgo.ReadCommitted()),
		kgo.HeartbeatInterval(500*time.Millisecond),
		kgo.MetadataMinAge(500*time.Millisecond),
	)
	if err != nil {
		return err
	}
	defer session.Close()
	for {
		fetches := session.PollFetches(running)
		if running.Err() != nil {
			return nil
		}
		if err := session.Begin(); err != nil {
			return err
		}
		var copies []*kgo.Record
		for _, record := range fetches.Records() {
			copies = append(copies, &kgo.Record{Topic: "copies", Key: record.Key, Value: record.Value})
		}
		failure := session.ProduceSync(context.Background(), copies...).FirstErr()
		if _, err := session.End(context.Background(), failure == nil); err != nil {
			return err
		}
	}
}

func main() {
	var instances []context.CancelFunc
	commands := bufio.NewScanner(os.Stdin)
	for number := 0; commands.Scan(); number++ {
		if commands.Text() == "stop" {
			instances[0]()
			instances = instances[1:]
			continue
		}
		running, stop := context.WithCancel(context.Background())
		instances = append(instances, stop)
		go repeat(running, func(running context.Context) error { return copyOrders(running, fmt.Sprint("copier-", number)) })
		go repeat(running, consumeWithSarama)
		go repeat(running, consumeWithKafkaGo)
	}
}

// Restarts an application after an error, until it is stopped.
func repeat(running context.Context, application func(context.Context) error) {
	for running.Err() == nil {
		if err := application(running); err != nil && running.Err() == nil {
			log.Print("restarting after: ", err)
			time.Sleep(time.Second)
		}
	}
}
