package samsa_test

import (
	"os"
	"path/filepath"
	"testing"

	"samsa"
)

func TestProjectFile(t *testing.T) {
	path := filepath.Join(t.TempDir(), "samsa.config.yaml")
	text := "{ profile: ci, tls: true, users: { ada: secret }, schemaRegistry: true, seed: { topics: { own: { records: [{ value: a }] } } } }"
	check(os.WriteFile(path, []byte(text), 0o600))
	broker := samsa.Start(t, "--project", path)
	var health struct{ Profile string }
	broker.Call("GET", "/health", nil, &health)
	expect(t, health.Profile, "ci")
	expect(t, len(broker.Records("own")), 1)
	expect(t, filepath.Base(broker.CAFile), "ca.pem")
	expect(t, broker.SchemaRegistryURL != "", true)
}
