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

func TestCloneEnablesTheRegistry(t *testing.T) {
	clone := t.TempDir()
	text := `{"format": "samsa-clone", "version": 1, "createdAt": "", "topics": [], "groups": [],
		"subjects": [{"name": "a-value", "compatibility": "NONE", "versions": [
		{"version": 1, "id": 7, "schemaType": "AVRO", "schema": "\"int\"", "references": []}]}]}`
	check(os.WriteFile(filepath.Join(clone, "clone.json"), []byte(text), 0o600))
	broker := samsa.Start(t)
	broker.SeedFile(clone)
	expect(t, broker.SchemaRegistryURL != "", true)
}
