package shop

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"shop/internal/samsa"
)

var (
	order = Order{ID: "o-1", Amount: 42}
	paid  = `{"orderId":"o-1","amount":42,"receipt":"receipt-o-1"}`
)

// fakeGateway is a payment provider that fails a given number of times.
type fakeGateway struct{ failures atomic.Int32 }

func (g *fakeGateway) Charge(order Order) (string, error) {
	if g.failures.Add(-1) >= 0 {
		return "", errors.New("the gateway is busy")
	}
	return "receipt-" + order.ID, nil
}

// open starts the service and returns a function that places the order.
func open(t *testing.T, broker *samsa.Broker, gateway Gateway) (place func() error) {
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- Serve(ctx, broker.BootstrapServers, "payment-0", gateway) }()
	client, err := kgo.NewClient(kgo.SeedBrokers(broker.BootstrapServers))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		client.Close()
		cancel()
		if err := <-ended; err != nil {
			t.Error(err)
		}
	})
	broker.WaitForAssignment(Group)
	return func() error { return Place(ctx, client, order) }
}

func expectPaidOnce(t *testing.T, broker *samsa.Broker) {
	t.Helper()
	broker.WaitForProcessed(Group, Orders)
	if payments := broker.WaitForMessages(Payments, 1); len(payments) != 1 || payments[0].Value != paid {
		t.Fatalf("got %v", payments)
	}
}

func TestAServiceThatStaysUp(t *testing.T) {
	shared := samsa.Isolated(t)
	shared.Timeout = 30 * time.Second
	shared.ResetMode = samsa.ResetKeepTopics
	shared.Topics(Orders, Retries, DeadLetters, Payments)
	place := open(t, shared, &fakeGateway{})

	for _, name := range []string{"first", "second", "third"} {
		t.Run("the "+name+" test sees only its own payment", func(t *testing.T) {
			broker := shared.For(t)
			if err := place(); err != nil {
				t.Fatal(err)
			}
			broker.WaitForIdle(Group)
			if payments := broker.Records(Payments); len(payments) != 1 {
				t.Fatalf("got %v", payments)
			}
		})
	}
}

func TestShop(t *testing.T) {
	shared := samsa.Start(t)
	shared.Timeout = 30 * time.Second
	shared.Topics(Orders, Retries, DeadLetters, Payments)

	t.Run("an order is paid", func(t *testing.T) {
		broker := shared.For(t)
		place := open(t, broker, &fakeGateway{})
		if err := place(); err != nil {
			t.Fatal(err)
		}
		expectPaidOnce(t, broker)
	})

	t.Run("an order whose payment fails is retried and then dead-lettered", func(t *testing.T) {
		broker := shared.For(t)
		gateway := &fakeGateway{}
		gateway.failures.Store(maxAttempts)
		place := open(t, broker, gateway)
		if err := place(); err != nil {
			t.Fatal(err)
		}
		letter := broker.WaitForMessages(DeadLetters, 1)[0]
		if letter.Headers[0].Value != "3" || len(broker.Records(Retries)) != 2 {
			t.Fatalf("got %v", letter)
		}
	})

	for name, fault := range map[string]samsa.Spec{
		"the leader moves":             {"kind": "error", "api": "Produce", "topic": Orders, "error": "NOT_LEADER_OR_FOLLOWER", "times": 2},
		"the Produce response is lost": {"kind": "disconnect", "api": "Produce", "topic": Orders, "when": "after", "once": true},
		"the broker throttles":         {"kind": "throttle", "api": "Produce", "ms": 200, "times": 2},
		"the coordinator moves":        {"kind": "error", "api": "TxnOffsetCommit", "error": "NOT_COORDINATOR", "times": 2},
		"the commit fails at first":    {"kind": "error", "api": "EndTxn", "error": "CONCURRENT_TRANSACTIONS", "times": 2},
		"the EndTxn response is lost":  {"kind": "disconnect", "api": "EndTxn", "when": "after", "once": true},
	} {
		t.Run("an order is paid once when "+name, func(t *testing.T) {
			broker := shared.For(t)
			place := open(t, broker, &fakeGateway{})
			injected := broker.Fault(fault["kind"].(string), fault)
			if err := place(); err != nil {
				t.Fatal(err)
			}
			expectPaidOnce(t, broker)
			injected.Wait()
		})
	}

	t.Run("an order is paid once when the broker goes down", func(t *testing.T) {
		broker := shared.For(t)
		place := open(t, broker, &fakeGateway{})
		down := broker.Fault("down", nil)
		placed := make(chan error, 1)
		go func() { placed <- place() }()
		down.Stop()
		if err := <-placed; err != nil {
			t.Fatal(err)
		}
		expectPaidOnce(t, broker)
	})
}
