//go:build mocks

package typicaltest

import (
	"flag"
	"fmt"
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kversion"
)

// TestKfake starts a cluster in this process for each test.
func TestKfake(suite *testing.T) {
	runSuite(suite, func(t *testing.T, topic string) string {
		cluster, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(1, topic))
		check(t, err)
		t.Cleanup(cluster.Close)
		return cluster.ListenAddrs()[0]
	})
}

// TestLibrdkafka starts a cluster in this process for each test.
func TestLibrdkafka(suite *testing.T) {
	// With the default versions, ApiVersions and JoinGroup fail between franz-go and the mock.
	versions = kversion.V2_3_0()
	runSuite(suite, func(t *testing.T, topic string) string {
		address, stop, err := startLibrdkafkaMock(1, topic)
		check(t, err)
		t.Cleanup(stop)
		return address
	})
}

// TestServeKfake prints its address, and serves the topics in its arguments until standard input closes.
func TestServeKfake(t *testing.T) {
	cluster, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(2, flag.Args()...))
	check(t, err)
	fmt.Println(cluster.ListenAddrs()[0])
	fmt.Scanln()
}

// TestServeLibrdkafka is like TestServeKfake.
func TestServeLibrdkafka(t *testing.T) {
	address, _, err := startLibrdkafkaMock(2, flag.Args()...)
	check(t, err)
	fmt.Println(address)
	fmt.Scanln()
}
