package main

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"os"
	"sync"
	"time"
)

// A security test case: connect with these settings, then produce a record, or consume one if a group is set.
type login struct {
	Name      string
	Bootstrap string
	TLS       *struct {
		Authority, Certificate, Key string
	}
	Mechanism, Username, Password, Token string
	Topic, Group                         string
	TimeoutMs                            int
}

func (login login) timeoutContext() (context.Context, context.CancelFunc) {
	return context.WithTimeout(context.Background(), time.Duration(login.TimeoutMs)*time.Millisecond)
}

// Nil where the connection is to be in plain text.
func (login login) tls() *tls.Config {
	if login.TLS == nil {
		return nil
	}
	authorities := x509.NewCertPool()
	authorities.AppendCertsFromPEM(must(os.ReadFile(login.TLS.Authority)))
	config := &tls.Config{RootCAs: authorities}
	if login.TLS.Certificate != "" {
		own := must(tls.LoadX509KeyPair(login.TLS.Certificate, login.TLS.Key))
		config.Certificates = []tls.Certificate{own}
	}
	return config
}

// Runs the cases from standard input concurrently and returns their results.
func logins(client func(login) (string, error)) scenario {
	return func(_, _ string) any {
		var cases []login
		check(json.NewDecoder(os.Stdin).Decode(&cases))
		all := report{}
		var lock sync.Mutex
		var running sync.WaitGroup
		for _, each := range cases {
			running.Go(func() {
				outcome, err := client(each)
				if errors.Is(err, context.DeadlineExceeded) {
					outcome = "nothing"
				} else if err != nil {
					outcome = err.Error()
				}
				lock.Lock()
				defer lock.Unlock()
				all[each.Name] = outcome
			})
		}
		running.Wait()
		return all
	}
}
