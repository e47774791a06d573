package samsa

import (
	"bufio"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

const stopTimeout = 10 * time.Second

// startResult is the line that samsa start --json prints.
type startResult struct {
	Status, Version, Message                                              string
	BootstrapServers, ControlURL, ControlToken, SchemaRegistryURL, CAFile string
}

// process is a running samsa command. It exits when its input is closed, also if the test binary is killed.
type process struct {
	command *exec.Cmd
	input   io.Closer
	// broker has the addresses that the command printed, and belongs to no test.
	broker Broker
}

// onceByOptions starts one value for each list of options.
type onceByOptions[T any] struct{ starters sync.Map }

func (o *onceByOptions[T]) get(options []string, start func([]string) (T, error)) (T, error) {
	key := strings.Join(append([]string{os.Getenv("SAMSA_CONTROL_TOKEN")}, options...), "\x00")
	starter, _ := o.starters.LoadOrStore(key, sync.OnceValues(func() (T, error) { return start(options) }))
	return starter.(func() (T, error))()
}

// hosts has the processes that run the isolated brokers.
var hosts onceByOptions[*process]

func launch(options []string) (*process, error) {
	defaults := []string{"start", "--json", "--memory", "--port", "0", "--control-port", "0"}
	hasProject := hasOption(options, "--project") && !hasOption(options, "--no-project")
	if !hasProject {
		defaults = append(defaults, "--profile", cmp.Or(os.Getenv("SAMSA_PROFILE"), "fast"))
	}
	path, err := executable()
	if err != nil {
		return nil, err
	}
	command := exec.Command(path, append(append(defaults, "--exit-with-parent", "--log-level", "warn"), options...)...)
	command.Stderr = os.Stderr
	command.Env = append(os.Environ(), "SAMSA_STOP_ON_EOF=1")
	input, err := command.StdinPipe()
	if err != nil {
		return nil, err
	}
	output, err := command.StdoutPipe()
	if err == nil {
		err = command.Start()
	}
	if err != nil {
		return nil, err
	}
	p := &process{command: command, input: input}
	ready, err := p.awaitReady(output)
	if err != nil {
		p.stop()
		return nil, err
	}
	p.broker = Broker{
		BootstrapServers:  ready.BootstrapServers,
		ControlURL:        ready.ControlURL,
		ControlToken:      ready.ControlToken,
		SchemaRegistryURL: ready.SchemaRegistryURL,
		CAFile:            ready.CAFile,
		Timeout:           10 * time.Second,
		Settle:            50 * time.Millisecond,
	}
	return p, nil
}

func (p *process) awaitReady(output io.Reader) (*startResult, error) {
	lines := bufio.NewReader(output)
	var result startResult
	for result.Status == "" || result.Version == "" {
		line, err := lines.ReadBytes('\n')
		if err != nil {
			return nil, p.explainExit()
		}
		// A wrapper script can print other lines first.
		result = startResult{}
		_ = json.Unmarshal(line, &result)
	}
	if err := checkVersion(p.command.Path, result.Version); err != nil {
		return nil, err
	}
	if result.Status != "ready" {
		return nil, errors.New(result.Message)
	}
	return &result, nil
}

// explainExit explains an exit without a result: the executable predates --json, cannot run, or has crashed.
func (p *process) explainExit() error {
	path := p.command.Path
	output, _ := exec.Command(path, "--version").CombinedOutput()
	version := strings.TrimSpace(string(output))
	if err := checkVersion(path, version); err != nil {
		return err
	}
	_ = p.command.Wait()
	return fmt.Errorf("%s exited during startup (%v). With --version, it prints: %s", path, p.command.ProcessState, version)
}

// handle binds the process's first broker to a test.
func (p *process) handle(t reporter) *Broker {
	broker := p.broker
	broker.t, broker.reported = t, new(atomic.Bool)
	return &broker
}

func (p *process) stop() {
	killTimer := time.AfterFunc(stopTimeout, func() { _ = p.command.Process.Kill() })
	defer killTimer.Stop()
	// Windows does not support the interrupt signal. The broker also shuts down when its stdin is closed.
	if p.command.Process.Signal(os.Interrupt) != nil {
		_ = p.input.Close()
	}
	_ = p.command.Wait()
}

func hasOption(options []string, name string) bool {
	return slices.ContainsFunc(options, func(option string) bool { return strings.HasPrefix(option+"=", name+"=") })
}
