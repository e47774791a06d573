package samsa

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"unicode/utf8"
)

const (
	// maxBodyBytes is the largest request that the control API accepts.
	maxBodyBytes = 16 << 20
	// stdin is the file name with which samsa seed reads its input.
	stdin = "-"
)

var seedMediaTypes = map[string]string{
	".yaml":   "application/yaml",
	".yml":    "application/yaml",
	".json":   "application/json",
	".jsonl":  "application/jsonl",
	".ndjson": "application/jsonl",
	".csv":    "text/csv",
	".tsv":    "text/tab-separated-values",
}

// Seed adds topics, records and offsets to the seed, which Reset restores.
func (b *Broker) Seed(seed Spec) {
	b.t.Helper()
	content, err := json.Marshal(withBytes(seed))
	if err == nil {
		err = b.loadSeed(stdin, content, "application/json", "")
	}
	if err != nil {
		b.logReport()
		b.t.Fatalf("samsa: %v", err)
	}
}

// SeedFile is like Seed, for a seed file, a data file or the directory of a clone.
func (b *Broker) SeedFile(path string) {
	b.t.Helper()
	extension := filepath.Ext(path)
	content, err := os.ReadFile(path)
	if info, statErr := os.Stat(path); statErr == nil && info.IsDir() {
		err = b.loadClone(path)
	} else if err == nil {
		topic := strings.TrimSuffix(filepath.Base(path), extension)
		err = b.loadSeed(path, content, seedMediaTypes[strings.ToLower(extension)], topic)
	}
	if err != nil {
		b.t.Fatalf("samsa: %s: %v", path, err)
	}
}

// loadClone also reads the URL of the schema registry, which a clone with schemas enables.
func (b *Broker) loadClone(path string) error {
	if err := b.loadSeed(path, nil, "", ""); err != nil || b.SchemaRegistryURL != "" {
		return err
	}
	var health struct{ SchemaRegistryURL string }
	err := b.call("GET", "/health", nil, &health)
	b.SchemaRegistryURL = health.SchemaRegistryURL
	return err
}

// loadSeed sends a seed in one request. If it is binary, is too large or names other files, samsa seed uploads it.
func (b *Broker) loadSeed(path string, content []byte, mediaType, topic string) error {
	if mediaType != "" && len(content) <= maxBodyBytes && isText(content) {
		err := b.send("POST", "/seed?topic="+url.QueryEscape(topic), content, mediaType, nil)
		var rejection apiError
		if !errors.As(err, &rejection) || rejection.Code != "SEED_NAMES_FILES" {
			return err
		}
	}
	program, err := executable()
	if err != nil {
		return err
	}
	command := exec.Command(program, "seed", "--control", b.ControlURL, "--", path)
	command.Env = append(os.Environ(), "SAMSA_CONTROL_TOKEN="+b.ControlToken)
	if path == stdin {
		command.Stdin = bytes.NewReader(content)
	}
	if output, err := command.CombinedOutput(); err != nil {
		return fmt.Errorf("%w: %s", err, bytes.TrimSpace(output))
	}
	return nil
}

// isText reports whether content is UTF-8, or starts with a UTF-16 byte order mark.
func isText(content []byte) bool {
	return utf8.Valid(content) || bytes.HasPrefix(content, []byte{0xff, 0xfe}) || bytes.HasPrefix(content, []byte{0xfe, 0xff})
}
