package samsa

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"strings"
)

// goNames spells the methods and options that the broker recommends as in Go.
var goNames = strings.NewReplacer(
	"the option allowSkipped", "Broker.AllowSkipped",
	"see settleMs", "see Broker.Settle",
	"pass an empty list as groups", "set Broker.AllowNoGroups",
	"while their poll() is called", "while their poll() is called: see WaitForAssignmentPolling",
	"waitForIdle", "WaitForIdle",
	"waitForProcessed", "WaitForProcessed",
)

// The broker is local, so ignore any configured HTTP proxy.
var client = &http.Client{Transport: &http.Transport{}}

// Spec is a JSON object with the field names of samsa's control API.
type Spec map[string]any

// with returns a copy that has the fields of the options too. These take precedence.
func (s Spec) with(options Spec) Spec {
	result := Spec{}
	maps.Copy(result, s)
	maps.Copy(result, options)
	return result
}

func (s Spec) query() string {
	values := url.Values{}
	for name, value := range s {
		values.Set(name, fmt.Sprint(value))
	}
	return "?" + values.Encode()
}

func (b *Broker) wait(what string, spec Spec, result any) {
	b.t.Helper()
	body := Spec{"timeoutMs": b.Timeout.Milliseconds()}.with(spec)
	if result == nil {
		b.callAndWarn("POST", "/wait/"+what, body)
	} else {
		b.Call("POST", "/wait/"+what, body, result)
	}
}

func (b *Broker) callAndWarn(method, path string, body any) {
	b.t.Helper()
	var response struct{ Warnings []string }
	b.Call(method, path, body, &response)
	b.logWarnings(response.Warnings)
}

func (b *Broker) logWarnings(warnings []string) {
	b.t.Helper()
	for _, warning := range warnings {
		b.t.Logf("samsa warning: %s", goNames.Replace(warning))
	}
}

// Call sends a request to the control API and decodes the JSON response into result, unless that is nil.
func (b *Broker) Call(method, path string, body, result any) {
	b.t.Helper()
	b.failOn(b.call(method, path, body, result))
}

func (b *Broker) failOn(err error) {
	b.t.Helper()
	if err != nil {
		// Report before deferred calls close the clients.
		b.logReport()
		b.t.Fatalf("samsa: %v", err)
	}
}

func (b *Broker) call(method, path string, body, result any) error {
	if body == nil {
		return b.send(method, path, nil, "", result)
	}
	content, err := json.Marshal(body)
	if err != nil {
		return err
	}
	return b.send(method, path, content, "application/json", result)
}

func (b *Broker) send(method, path string, content []byte, mediaType string, result any) error {
	request, err := http.NewRequest(method, b.ControlURL+path, bytes.NewReader(content))
	if err != nil {
		return err
	}
	if mediaType != "" {
		request.Header.Set("Content-Type", mediaType)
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
		var failure struct{ Error apiError }
		if json.Unmarshal(text, &failure) != nil || failure.Error.Message == "" {
			return fmt.Errorf("%s %s: %s", method, path, text)
		}
		return failure.Error
	}
	if result == nil {
		return nil
	}
	return json.Unmarshal(text, result)
}

// apiError is an error response of the control API.
type apiError struct{ Code, Message string }

func (e apiError) Error() string { return goNames.Replace(e.Message) }

func topicPath(topic, rest string) string {
	return "/topics/" + url.PathEscape(topic) + rest
}
