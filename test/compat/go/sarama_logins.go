package main

import (
	"context"

	"github.com/IBM/sarama"
	"github.com/xdg-go/scram"
)

// Implements sarama.SCRAMClient.
type saramaScram struct {
	hash scram.HashGeneratorFcn
	*scram.ClientConversation
}

func (it *saramaScram) Begin(user, password, authorization string) error {
	client, err := it.hash.NewClient(user, password, authorization)
	if err == nil {
		it.ClientConversation = client.NewConversation()
	}
	return err
}

type saramaToken string

func (token saramaToken) Token() (*sarama.AccessToken, error) {
	return &sarama.AccessToken{Token: string(token)}, nil
}

func saramaLogin(login login) (string, error) {
	config := saramaConfig()
	config.Metadata.Retry.Max = 0
	config.Producer.Retry.Max = 0
	config.Net.TLS.Config = login.tls()
	config.Net.TLS.Enable = login.TLS != nil
	config.Net.SASL.Enable = login.Mechanism != ""
	config.Net.SASL.Mechanism = sarama.SASLMechanism(login.Mechanism)
	config.Net.SASL.User = login.Username
	config.Net.SASL.Password = login.Password
	config.Net.SASL.TokenProvider = saramaToken(login.Token)
	hashes := map[string]scram.HashGeneratorFcn{"SCRAM-SHA-256": scram.SHA256, "SCRAM-SHA-512": scram.SHA512}
	if hash, found := hashes[login.Mechanism]; found {
		config.Net.SASL.SCRAMClientGeneratorFunc = func() sarama.SCRAMClient { return &saramaScram{hash: hash} }
	}
	client, err := sarama.NewClient([]string{login.Bootstrap}, config)
	if err != nil {
		return "", err
	}
	defer client.Close()
	if login.Group == "" {
		producer := must(sarama.NewSyncProducerFromClient(client))
		defer producer.Close()
		_, _, err := producer.SendMessage(saramaMessages(login.Topic, []string{"sarama"})[0])
		return "written", err
	}
	return saramaLoginRead(client, login)
}

// Reads one record, and leaves.
type saramaFirst struct{ leave context.CancelFunc }

func (saramaFirst) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (saramaFirst) Cleanup(sarama.ConsumerGroupSession) error { return nil }
func (first saramaFirst) ConsumeClaim(_ sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	if <-claim.Messages() != nil {
		first.leave()
	}
	return nil
}

func saramaLoginRead(client sarama.Client, login login) (string, error) {
	group, err := sarama.NewConsumerGroupFromClient(login.Group, client)
	if err != nil {
		return "", err
	}
	defer group.Close()
	ctx, done := login.timeoutContext()
	defer done()
	return "read", group.Consume(ctx, []string{login.Topic}, saramaFirst{done})
}
