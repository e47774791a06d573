package samsa_test

import (
	"fmt"
	"log"
	"runtime"
	"strings"
	"testing"

	"samsa"
)

var packageBroker *samsa.Broker

func TestMain(m *testing.M) {
	var err error
	if packageBroker, err = samsa.Shared(); err != nil {
		log.Fatal(err)
	}
	packageBroker.Topics("of-the-package")
	m.Run()
}

func TestASharedBrokerOutlivesItsTests(t *testing.T) {
	for _, name := range []string{"first", "second"} {
		t.Run(name, func(t *testing.T) {
			runtime.GC()
			again, err := samsa.Shared()
			expect(t, err, nil)
			broker := again.For(t)
			expect(t, broker.BootstrapServers, packageBroker.BootstrapServers)
			expect(t, responds(t, broker.BootstrapServers), true)
			broker.Produce("of-the-package", name)
			expect(t, values(broker.Records("of-the-package")), []string{name})
		})
	}
}

func TestIsolatedBrokersDoNotCopyTheSharedSeed(t *testing.T) {
	var result struct{ Topics []any }
	samsa.Isolated(t).Call("GET", "/topics", nil, &result)
	expect(t, len(result.Topics), 0)
}

func TestAnErrorOutsideATestPanics(t *testing.T) {
	defer func() { expect(t, strings.Contains(fmt.Sprint(recover()), "missing.yaml"), true) }()
	packageBroker.SeedFile("missing.yaml")
}

func TestAFailedStartHasItsCause(t *testing.T) {
	_, err := samsa.Shared("--project", "missing.yaml")
	expect(t, strings.HasPrefix(fmt.Sprint(err), "cannot start samsa: missing.yaml: no such file in "), true)
}
