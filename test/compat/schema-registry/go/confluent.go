package main

import (
	"encoding/json"
	"errors"
	"strings"

	"github.com/confluentinc/confluent-kafka-go/v2/schemaregistry"
	"github.com/confluentinc/confluent-kafka-go/v2/schemaregistry/rest"
	"github.com/confluentinc/confluent-kafka-go/v2/schemaregistry/rules/cel"
	"github.com/confluentinc/confluent-kafka-go/v2/schemaregistry/rules/jsonata"
	"github.com/confluentinc/confluent-kafka-go/v2/schemaregistry/serde"
	"github.com/confluentinc/confluent-kafka-go/v2/schemaregistry/serde/avrov2"
	"github.com/confluentinc/confluent-kafka-go/v2/schemaregistry/serde/jsonschema"
	"github.com/confluentinc/confluent-kafka-go/v2/schemaregistry/serde/protobuf"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/dynamicpb"
)

func confluentClient(url string) schemaregistry.Client {
	config := schemaregistry.NewConfig(url)
	// Disable retries so that they cannot hide registry errors.
	config.MaxRetries = 0
	return must(schemaregistry.NewClient(config))
}

// Loads a schema with a reference to the Money schema's subject.
func confluentSchema(name, kind, moneySubject string) schemaregistry.SchemaInfo {
	about := formats[kind]
	info := schemaregistry.SchemaInfo{Schema: schemaText(name, kind), SchemaType: about.schemaType}
	if moneySubject != "" {
		money := schemaregistry.Reference{Name: about.money, Subject: moneySubject, Version: 1}
		info.References = []schemaregistry.Reference{money}
	}
	return info
}

// Returns the error code, or 0 on success.
func confluentCode[T any](_ T, err error) int {
	var failure *rest.Error
	if errors.As(err, &failure) {
		return failure.Code
	}
	check(err)
	return 0
}

// Registers a compatible and an incompatible version of a schema with a reference.
func confluentEvolve(params params) any {
	all := report{}
	for _, kind := range kinds {
		registry := confluentClient(params.url)
		money, order := params.name+"-"+kind+"-money", params.name+"-"+kind+"-order"
		must(registry.Register(money, confluentSchema("money", kind, ""), false))
		first := confluentSchema("order", kind, money)
		id := must(registry.Register(order, first, false))
		found := must(confluentClient(params.url).GetIDFullResponse(order, first, false))
		noted := confluentSchema("order-with-note", kind, money)
		broken := confluentSchema("order-that-breaks", kind, money)
		references := must(registry.GetLatestSchemaMetadata(order)).References
		all[kind] = report{
			"found":      []any{found.ID == id, found.Subject == order, found.Version},
			"again":      must(confluentClient(params.url).Register(order, first, false)) == id,
			"references": []any{references[0].Name, references[0].Subject == money, references[0].Version},
			"compatible": []bool{
				must(registry.TestSubjectCompatibility(order, noted)),
				must(registry.TestCompatibility(order, 1, broken)),
			},
			"second":   must(registry.Register(order, noted, false)) != id,
			"refused":  confluentCode(registry.Register(order, broken, false)),
			"versions": must(registry.GetAllVersions(order)),
			"kept":     confluentCode(registry.DeleteSubjectVersion(money, 1, false)),
		}
	}
	return all
}

// Exercises the client's subject and config operations.
func confluentAdmin(params params) any {
	registry := confluentClient(params.url)
	orders, users := params.name+"-orders", params.name+"-users"
	user := schemaregistry.SchemaInfo{
		Schema:   userSchema(params),
		Metadata: &schemaregistry.Metadata{Properties: map[string]string{"team": "blue"}},
	}
	must(registry.Register(orders, schemaregistry.SchemaInfo{Schema: `"long"`}, false))
	id := must(registry.Register(users, user, false))
	first := must(registry.GetSchemaMetadata(users, 1))
	metadata := map[string]string{"team": "blue"}
	all := report{
		"contexts":       must(registry.GetAllContexts())[0],
		"by_guid":        must(confluentClient(params.url).GetByGUID(first.GUID)).Schema == user.Schema,
		"by_id":          must(confluentClient(params.url).GetBySubjectAndID(users, id)).Schema == user.Schema,
		"versions_of_id": must(registry.GetSubjectsAndVersionsByID(id))[0].Version,
		"version":        must(registry.GetVersion(users, user, false)),
		"with_metadata":  must(registry.GetLatestWithMetadata(users, metadata, false)).Version,
		"without":        confluentCode(registry.GetLatestWithMetadata(users, map[string]string{"team": "red"}, false)),
		"subjects":       strings.Contains(strings.Join(must(registry.GetAllSubjects()), " "), orders),
		"default":        compatibilityName(registry.GetDefaultCompatibility()),
		"no_config":      confluentCode(registry.GetCompatibility(orders)),
		"set":            compatibilityName(registry.UpdateCompatibility(orders, schemaregistry.Forward)),
		"level":          compatibilityName(registry.GetCompatibility(orders)),
	}
	update := schemaregistry.ServerConfig{
		CompatibilityUpdate: schemaregistry.None,
		CompatibilityGroup:  "major",
		DefaultMetadata:     &schemaregistry.Metadata{Properties: map[string]string{"owner": "shop"}},
	}
	must(registry.UpdateConfig(orders, update))
	config := must(registry.GetConfig(orders, false))
	all["config"] = []any{config.CompatibilityLevel.String(), config.CompatibilityGroup, config.DefaultMetadata.Properties}
	all["config_or_default"] = compatibilityName(must(registry.GetConfig(users, true)).CompatibilityLevel, nil)

	all["too_early"] = confluentCode(registry.DeleteSubjectVersion(orders, 1, true))
	all["deleted"] = must(registry.DeleteSubjectVersion(orders, 1, false))
	all["with_deleted"] = must(registry.GetSchemaMetadataIncludeDeleted(orders, 1, true)).Version
	all["hard_deleted"] = must(registry.DeleteSubjectVersion(orders, 1, true))
	all["subject_deleted"] = must(registry.DeleteSubject(users, false))
	all["gone"] = must(registry.DeleteSubject(users, true))
	all["unknown"] = []int{
		confluentCode(confluentClient(params.url).GetLatestSchemaMetadata(users)),
		confluentCode(confluentClient(params.url).GetBySubjectAndID(users, 999_999)),
		confluentCode(registry.Register(orders, schemaregistry.SchemaInfo{Schema: `{"type":"no"}`}, false)),
	}
	return all
}

func compatibilityName(level schemaregistry.Compatibility, err error) string {
	check(err)
	return level.String()
}

type orderOfSecond struct {
	Number string `json:"number" avro:"number"`
	Cents  int64  `json:"cents" avro:"cents"`
}

// A validation rule rejects a record, and a migration rule upgrades an old one.
func confluentRules(params params) any {
	cel.Register()
	jsonata.Register()
	registry := confluentClient(params.url)
	subject := params.name + "-value"
	var ruleSets map[string]*schemaregistry.RuleSet
	check(json.Unmarshal([]byte(text("rules/rule-sets.json")), &ruleSets))
	must(registry.UpdateConfig(subject, schemaregistry.ServerConfig{
		CompatibilityUpdate: schemaregistry.Backward,
		CompatibilityGroup:  "major",
	}))
	for _, major := range []string{"1", "2"} {
		must(registry.Register(subject, schemaregistry.SchemaInfo{
			Schema:   text("rules/order-" + major + ".avsc"),
			Metadata: &schemaregistry.Metadata{Properties: map[string]string{"major": major}},
			RuleSet:  ruleSets[major],
		}, false))
	}
	writing := avrov2.NewSerializerConfig()
	writing.AutoRegisterSchemas = false
	writing.UseLatestWithMetadata = map[string]string{"major": "1"}
	serializer := must(avrov2.NewSerializer(registry, serde.ValueSerde, writing))
	reading := avrov2.NewDeserializerConfig()
	reading.UseLatestWithMetadata = map[string]string{"major": "2"}
	deserializer := must(avrov2.NewDeserializer(confluentClient(params.url), serde.ValueSerde, reading))

	// Use maps: with a struct, the rule would need Go's field names.
	paid := map[string]any{"id": "a", "cents": int64(1)}
	unpaid := map[string]any{"id": "b", "cents": int64(0)}
	value := must(serializer.Serialize(params.name, &paid))
	_, refused := serializer.Serialize(params.name, &unpaid)
	var migrated orderOfSecond
	check(deserializer.DeserializeInto(params.name, value, &migrated))
	return report{"refused": refused != nil && strings.Contains(refused.Error(), "costs something"), "migrated": migrated}
}

func confluentWrite(params params) any {
	registry := confluentClient(params.url)
	order := Order{ID: "confluent-kafka-go", Total: Money{Currency: "EUR", Cents: 4200}}
	for _, kind := range []string{"avro", "json"} {
		info := confluentSchema("order", kind, params.name+"-money."+kind)
		must(registry.Register(params.name+"-"+kind+"-value", info, false))
	}
	avroConfig := avrov2.NewSerializerConfig()
	avroConfig.AutoRegisterSchemas, avroConfig.UseLatestVersion = false, true
	avro := must(avrov2.NewSerializer(registry, serde.ValueSerde, avroConfig))
	jsonConfig := jsonschema.NewSerializerConfig()
	jsonConfig.AutoRegisterSchemas, jsonConfig.UseLatestVersion = false, true
	jsonConfig.EnableValidation = true
	json := must(jsonschema.NewSerializer(registry, serde.ValueSerde, jsonConfig))
	proto := must(protobuf.NewSerializer(registry, serde.ValueSerde, protobuf.NewSerializerConfig()))
	return writeOrders(params, map[string][]byte{
		"avro":     must(avro.Serialize(params.name+"-avro", &order)),
		"json":     must(json.Serialize(params.name+"-json", &order)),
		"protobuf": must(proto.Serialize(params.name+"-protobuf", messageOf(order))),
	})
}

func confluentRead(params params) any {
	registry := confluentClient(params.url)
	avro := must(avrov2.NewDeserializer(registry, serde.ValueSerde, avrov2.NewDeserializerConfig()))
	json := must(jsonschema.NewDeserializer(registry, serde.ValueSerde, jsonschema.NewDeserializerConfig()))
	messages := must(protobuf.NewDeserializer(registry, serde.ValueSerde, protobuf.NewDeserializerConfig()))
	check(messages.ProtoRegistry.RegisterMessage(dynamicpb.NewMessageType(orderType())))
	return readOrders(params, func(kind, topic string, value []byte) (order Order) {
		switch kind {
		case "avro":
			check(avro.DeserializeInto(topic, value, &order))
		case "json":
			check(json.DeserializeInto(topic, value, &order))
		default:
			order = orderOf(must(messages.Deserialize(topic, value)).(proto.Message))
		}
		return order
	})
}
