// Runs a registry scenario and prints its result as JSON.
// Usage: registry confluent|franz-go SCENARIO URL NAME [BOOTSTRAP COUNTS]
package main

import (
	"context"
	"encoding/json"
	"log"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/bufbuild/protocompile"
	"github.com/twmb/franz-go/pkg/kgo"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/dynamicpb"
)

// Timeout per step, generous enough for a busy machine.
const timeout = 30 * time.Second

type params struct {
	url, name, bootstrap string
	// How many records to read in each format.
	counts []int
}

var scenarios = map[string]map[string]func(params) any{
	"confluent": {
		"evolve": confluentEvolve,
		"admin":  confluentAdmin,
		"rules":  confluentRules,
		"write":  confluentWrite,
		"read":   confluentRead,
	},
	"franz-go": {
		"evolve": franzEvolve,
		"admin":  franzAdmin,
		"write":  franzWrite,
		"read":   franzRead,
	},
}

// A JSON object.
type report map[string]any

// Per format: the schema type, file extension and reference name of Money.
var formats = map[string]struct{ schemaType, ending, money string }{
	"avro":     {"AVRO", "avsc", "shop.Money"},
	"json":     {"JSON", "json", "money.json"},
	"protobuf": {"PROTOBUF", "proto", "shop/money.proto"},
}

var kinds = []string{"avro", "json", "protobuf"}

type Money struct {
	Currency string `json:"currency" avro:"currency"`
	Cents    int64  `json:"cents" avro:"cents"`
}

type Order struct {
	ID    string `json:"id" avro:"id"`
	Total Money  `json:"total" avro:"total"`
}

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

// The text of a schema, by its path in schemas/.
func text(path string) string {
	return strings.TrimSpace(string(must(os.ReadFile(filepath.Join(os.Getenv("SCHEMAS"), path)))))
}

func schemaText(name, kind string) string {
	return text(kind + "/" + name + "." + formats[kind].ending)
}

// The schema must be unique, because identical schemas share an id.
func userSchema(params params) string {
	return `{"type":"record","name":"User","doc":"` + params.name + `","fields":[]}`
}

// Builds the types that protoc would generate.
var orderType = func() protoreflect.MessageDescriptor {
	files := map[string]string{}
	for _, name := range []string{"money", "order"} {
		files["shop/"+name+".proto"] = schemaText(name, "protobuf")
	}
	resolver := &protocompile.SourceResolver{Accessor: protocompile.SourceAccessorFromMap(files)}
	compiler := protocompile.Compiler{Resolver: protocompile.WithStandardImports(resolver)}
	compiled := must(compiler.Compile(context.Background(), "shop/order.proto"))
	return compiled[0].Messages().ByName("Order")
}

// An order as a Protobuf message.
func messageOf(order Order) proto.Message {
	message := dynamicpb.NewMessage(orderType())
	fields := message.Descriptor().Fields()
	message.Set(fields.ByName("id"), protoreflect.ValueOfString(order.ID))
	total := message.Mutable(fields.ByName("total")).Message()
	money := total.Descriptor().Fields()
	total.Set(money.ByName("currency"), protoreflect.ValueOfString(order.Total.Currency))
	total.Set(money.ByName("cents"), protoreflect.ValueOfInt64(order.Total.Cents))
	return message
}

func orderOf(message proto.Message) Order {
	order := message.ProtoReflect()
	fields := order.Descriptor().Fields()
	total := order.Get(fields.ByName("total")).Message()
	money := total.Descriptor().Fields()
	return Order{
		ID: order.Get(fields.ByName("id")).String(),
		Total: Money{
			Currency: total.Get(money.ByName("currency")).String(),
			Cents:    total.Get(money.ByName("cents")).Int(),
		},
	}
}

// Writes a value to each of the topics NAME-avro, NAME-json and NAME-protobuf.
func writeOrders(params params, values map[string][]byte) any {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	client := must(kgo.NewClient(kgo.SeedBrokers(params.bootstrap)))
	defer client.Close()
	for kind, value := range values {
		record := &kgo.Record{Topic: params.name + "-" + kind, Value: value}
		check(client.ProduceSync(ctx, record).FirstErr())
	}
	return report{"left": 0}
}

// Consumes the requested number of orders from each topic.
func readOrders(params params, decode func(kind, topic string, value []byte) Order) any {
	orders := map[string][]Order{}
	for i, kind := range kinds {
		ctx, cancel := context.WithTimeout(context.Background(), timeout)
		topic := params.name + "-" + kind
		client := must(kgo.NewClient(
			kgo.SeedBrokers(params.bootstrap),
			kgo.ConsumeTopics(topic),
			kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()),
		))
		for len(orders[kind]) < params.counts[i] {
			fetches := client.PollFetches(ctx)
			check(fetches.Err())
			fetches.EachRecord(func(record *kgo.Record) {
				orders[kind] = append(orders[kind], decode(kind, topic, record.Value))
			})
		}
		client.Close()
		cancel()
	}
	return orders
}

func main() {
	client, name := os.Args[1], os.Args[2]
	run, found := scenarios[client][name]
	if !found {
		log.Fatalf("no scenario %s of %s", name, client)
	}
	params := params{url: os.Args[3], name: os.Args[4]}
	if len(os.Args) > 5 {
		params.bootstrap = os.Args[5]
		for _, count := range strings.Split(os.Args[6], ",") {
			params.counts = append(params.counts, must(strconv.Atoi(count)))
		}
	}
	check(json.NewEncoder(os.Stdout).Encode(run(params)))
}
