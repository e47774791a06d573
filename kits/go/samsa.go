// Package samsa gives tests a Kafka broker that is real, in memory, and ready in a blink.
//
//	func TestOrders(t *testing.T) {
//		broker := samsa.Start(t)
//		// … what you test, with broker.BootstrapServers
//	}
//
// It runs the command samsa, which has to be on the PATH. Whatever goes wrong fails the test.
package samsa

import (
	"bufio"
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"
)

const (
	stopping = 10 * time.Second
	registry = "--schema-registry"
)

var (
	controlURL  = regexp.MustCompile(`control API is at (\S+)`)
	registryURL = regexp.MustCompile(`schema registry is at (\S+)`)
	// How a broker with --tls names the file beside the certificate.
	login = regexp.MustCompile(`in with (.*)$`)
)

// The broker is on this machine, whatever proxy leads to others.
var client = &http.Client{Transport: &http.Transport{}}

// Spec is an object of JSON, by the names of samsa's HTTP API.
type Spec map[string]any

// Broker is a running broker, which stops with its test.
type Broker struct {
	// BootstrapServers is what clients connect to: host:port.
	BootstrapServers string
	// ControlURL is where the HTTP API is, which describes itself at /openapi.json.
	ControlURL string
	// ControlToken is sent to the HTTP API. It comes from the option "--control-token" or from
	// SAMSA_CONTROL_TOKEN, and is empty if neither is set.
	ControlToken string
	// SchemaRegistryURL is where the schema registry is, if the options have "--schema-registry=0".
	SchemaRegistryURL string
	// CAFile has the certificate that clients have to trust, as PEM, if the options have "--tls".
	CAFile string
	// Timeout is how long to wait for anything: 10 seconds, unless you set another.
	Timeout time.Duration

	t testing.TB
}

// Start starts a broker for a test, and stops it afterwards. The options are more of the command
// samsa start, for example "--clock", "virtual".
func Start(t testing.TB, options ...string) *Broker {
	t.Helper()
	usual := []string{"start", "--memory", "--port", "0", "--control-port", "0", "--profile", "test"}
	command := exec.Command("samsa", append(append(usual, "--exit-with-parent", "--log-level", "warn"), options...)...)
	command.Stderr = os.Stderr
	output, err := command.StdoutPipe()
	if err == nil {
		err = command.Start()
	}
	if err != nil {
		t.Fatalf("samsa can't be started: %v", err)
	}
	t.Cleanup(func() { stop(command) })

	broker := &Broker{ControlToken: controlToken(options), Timeout: 10 * time.Second, t: t}
	lines := bufio.NewScanner(output)
	if slices.ContainsFunc(options, func(option string) bool { return strings.HasPrefix(option, registry) }) {
		broker.SchemaRegistryURL = find(t, lines, registryURL)
	}
	broker.ControlURL = find(t, lines, controlURL)
	if slices.Contains(options, "--tls") {
		broker.CAFile = filepath.Join(filepath.Dir(find(t, lines, login)), "ca.pem")
	}
	var health struct{ BootstrapServers string }
	broker.Call("GET", "/health", nil, &health)
	broker.BootstrapServers = health.BootstrapServers
	return broker
}

// controlToken returns the token that samsa start requires with these options.
func controlToken(options []string) string {
	token := os.Getenv("SAMSA_CONTROL_TOKEN")
	for i, option := range options {
		if value, found := strings.CutPrefix(option, "--control-token="); found {
			token = value
		} else if option == "--control-token" && i+1 < len(options) {
			token = options[i+1]
		}
	}
	return token
}

func find(t testing.TB, lines *bufio.Scanner, pattern *regexp.Regexp) string {
	t.Helper()
	for lines.Scan() {
		if match := pattern.FindStringSubmatch(lines.Text()); match != nil {
			return match[1]
		}
	}
	t.Fatal("samsa has ended; stderr says why")
	return ""
}

func stop(command *exec.Cmd) {
	killing := time.AfterFunc(stopping, func() { _ = command.Process.Kill() })
	defer killing.Stop()
	// Windows knows no signals.
	if command.Process.Signal(os.Interrupt) != nil {
		_ = command.Process.Kill()
	}
	_ = command.Wait()
}

// For gives the same broker to a subtest, which begins with nothing but the seed.
func (b *Broker) For(t testing.TB) *Broker {
	t.Helper()
	broker := *b
	broker.t = t
	broker.Reset()
	return &broker
}

// Topics adds topics without records to what Reset keeps.
func (b *Broker) Topics(names ...string) {
	b.t.Helper()
	topics := Spec{}
	for _, name := range names {
		topics[name] = Spec{}
	}
	b.Seed(Spec{"topics": topics})
}

// Seed adds topics, records and offsets to what Reset keeps.
func (b *Broker) Seed(seed Spec) {
	b.t.Helper()
	b.Call("POST", "/seed", seed, nil)
}

// Reset goes back to the seed while clients stay connected. Faults end.
func (b *Broker) Reset() {
	b.t.Helper()
	b.Call("POST", "/reset", nil, nil)
}

// Snapshot remembers all topics, records and groups, and returns what goes back to them.
func (b *Broker) Snapshot() (restore func()) {
	b.t.Helper()
	var taken struct{ ID string }
	b.Call("POST", "/snapshots", nil, &taken)
	return func() {
		b.t.Helper()
		b.Call("POST", "/snapshots/"+taken.ID+"/restore", nil, nil)
	}
}

// Restart stops the broker and starts it again, with its data and on the same port.
func (b *Broker) Restart() {
	b.t.Helper()
	b.Call("POST", "/restart", nil, nil)
}

func (b *Broker) wait(what string, spec Spec, answer any) {
	b.t.Helper()
	spec["timeoutMs"] = b.Timeout.Milliseconds()
	b.Call("POST", "/wait/"+what, spec, answer)
}

// Call makes any request of the HTTP API. It reads the answer into the value that answer points to.
func (b *Broker) Call(method, path string, body, answer any) {
	b.t.Helper()
	if err := b.call(method, path, body, answer); err != nil {
		b.t.Fatalf("samsa: %v", err)
	}
}

func (b *Broker) call(method, path string, body, answer any) error {
	var content bytes.Buffer
	if body != nil {
		if err := json.NewEncoder(&content).Encode(body); err != nil {
			return err
		}
	}
	request, err := http.NewRequest(method, b.ControlURL+path, &content)
	if err != nil {
		return err
	}
	if body != nil {
		request.Header.Set("Content-Type", "application/json")
	}
	if b.ControlToken != "" {
		request.Header.Set("Authorization", "Bearer "+b.ControlToken)
	}
	response, err := client.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if err != nil {
		return err
	}
	if response.StatusCode != http.StatusOK {
		var refused struct{ Error struct{ Message string } }
		if json.Unmarshal(text, &refused) != nil || refused.Error.Message == "" {
			return fmt.Errorf("%s %s: %s", method, path, text)
		}
		return fmt.Errorf("%s", refused.Error.Message)
	}
	if answer == nil {
		return nil
	}
	return json.Unmarshal(text, answer)
}

func topicPath(topic, rest string) string {
	return "/topics/" + url.PathEscape(topic) + rest
}
