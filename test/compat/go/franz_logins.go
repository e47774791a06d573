package main

import (
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/oauth"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"
)

func franzMechanism(login login) sasl.Mechanism {
	password := scram.Auth{User: login.Username, Pass: login.Password}
	switch login.Mechanism {
	case "PLAIN":
		return plain.Auth{User: login.Username, Pass: login.Password}.AsMechanism()
	case "SCRAM-SHA-256":
		return password.AsSha256Mechanism()
	case "SCRAM-SHA-512":
		return password.AsSha512Mechanism()
	case "OAUTHBEARER":
		return oauth.Auth{Token: login.Token}.AsMechanism()
	}
	return nil
}

func franzLogin(login login) (string, error) {
	options := []kgo.Opt{kgo.SeedBrokers(login.Bootstrap), kgo.RequestRetries(0), kgo.RecordRetries(0)}
	if config := login.tls(); config != nil {
		options = append(options, kgo.DialTLSConfig(config))
	}
	if mechanism := franzMechanism(login); mechanism != nil {
		options = append(options, kgo.SASL(mechanism))
	}
	if login.Group != "" {
		options = append(options, kgo.ConsumerGroup(login.Group), kgo.ConsumeTopics(login.Topic),
			kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()))
	}
	client := must(kgo.NewClient(options...))
	defer client.Close()
	ctx, done := login.timeoutContext()
	defer done()
	if login.Group == "" {
		record := &kgo.Record{Topic: login.Topic, Value: []byte("franz-go")}
		return "written", client.ProduceSync(ctx, record).FirstErr()
	}
	return "read", client.PollFetches(ctx).Err()
}
