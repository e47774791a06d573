package samsa

import (
	"os/exec"
	"strings"
	"testing"
)

func TestTheOutputOfAWrapperIsSkipped(t *testing.T) {
	output := `{ text }
{"status":"info"}
{"status":"ready","version":"999.0.0","bootstrapServers":"localhost:1"}
`
	wrapper := process{command: exec.Command("samsa")}
	ready, err := wrapper.awaitReady(strings.NewReader(output))
	if err != nil || ready.BootstrapServers != "localhost:1" {
		t.Fatalf("got %v and the error %v", ready, err)
	}
}
