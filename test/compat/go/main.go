// Runs a client scenario and prints its result as JSON.
// Usage: compat BOOTSTRAP franz-go|kafka-go|sarama SCENARIO TOPIC
package main

import (
	"encoding/json"
	"fmt"
	"log"
	"os"
	"sort"
	"strings"
	"time"
)

// Timeout per step, generous enough for a busy machine.
const timeout = 30 * time.Second

type scenario func(bootstrap, topic string) any

var scenarios = map[string]map[string]scenario{
	"franz-go": {
		"codecs":  franzCodecs,
		"headers": franzHeaders,
		"group":   franzGroup,
		"offsets": franzOffsets,
		"admin":   franzAdmin,
		"errors":  franzErrors,
		"member":  franzMember,
		"reader":  franzReader,
		"logins":  logins(franzLogin),

		"share_group":      franzShareGroup,
		"transactions":     franzTransactions,
		"old_transactions": franzOldTransactions,
	},
	"kafka-go": {
		"read_message": kafkaGoReadMessage,
		"fetch":        kafkaGoFetch,
	},
	"sarama": {
		"codecs":  saramaCodecs,
		"headers": saramaHeaders,
		"group":   saramaGroup,
		"offsets": saramaOffsets,
		"admin":   saramaAdmin,
		"errors":  saramaErrors,
		"member":  saramaGroupMember,
		"logins":  logins(saramaLogin),

		"transactions": saramaTransactions,
	},
}

// A JSON object.
type report map[string]any

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

// The value of a call that must not fail.
func must[T any](value T, err error) T {
	check(err)
	return value
}

// Returns compressible values that fill several batches.
func texts() []string {
	texts := make([]string, 500)
	for i := range texts {
		texts[i] = fmt.Sprintf("%d:%s", i, strings.Repeat("samsa ", i%50))
	}
	return texts
}

// Compares two lists, ignoring order.
func same(some, others []string) bool {
	return strings.Join(sorted(some), "\n") == strings.Join(sorted(others), "\n")
}

func sorted(texts []string) []string {
	sorted := append([]string{}, texts...)
	sort.Strings(sorted)
	return sorted
}

func main() {
	bootstrap, client, name, topic := os.Args[1], os.Args[2], os.Args[3], os.Args[4]
	run, found := scenarios[client][name]
	if !found {
		log.Fatalf("no scenario %s of %s", name, client)
	}
	check(json.NewEncoder(os.Stdout).Encode(run(bootstrap, topic)))
}
