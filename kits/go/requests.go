package samsa

// Request is a client request with its response.
type Request struct {
	API      string
	Version  int
	ClientID string
	// Errors holds the Kafka error names in the response.
	Errors []string
	// Request and Response use the protocol's field names.
	Request, Response Spec
}

// Requests returns the journal's requests of an API, such as "Produce".
func (b *Broker) Requests(api string) []Request {
	b.t.Helper()
	return b.RequestsWith(api, nil)
}

// RequestsWith is like Requests, with options.
// The options are "clientId", "connection", "broker", "error" and "after".
func (b *Broker) RequestsWith(api string, options Spec) []Request {
	b.t.Helper()
	var journal struct{ Entries []Request }
	b.Call("GET", "/journal"+Spec{"all": true, "api": api}.with(options).query(), nil, &journal)
	return journal.Entries
}

// WaitForRequest waits for a completed request of an API and returns it. Requests made earlier in the test
// also count. match can filter by "clientId" or "error".
func (b *Broker) WaitForRequest(api string, match Spec) Request {
	b.t.Helper()
	var request Request
	b.wait("request", Spec{"api": api}.with(match), &request)
	return request
}
