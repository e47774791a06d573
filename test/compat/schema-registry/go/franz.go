package main

import (
	"context"
	"encoding/json"
	"errors"
	"slices"
	"strings"

	"github.com/confluentinc/confluent-avro-go/v2"
	"github.com/twmb/franz-go/pkg/sr"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/dynamicpb"
)

var ctx = context.Background()

func franzClient(url string) *sr.Client {
	return must(sr.NewClient(sr.URLs(url)))
}

// Loads a schema with a reference to the Money schema's subject.
func franzSchema(name, kind, moneySubject string) sr.Schema {
	about := formats[kind]
	schema := sr.Schema{Schema: schemaText(name, kind)}
	check(schema.Type.UnmarshalText([]byte(about.schemaType)))
	if moneySubject != "" {
		schema.References = []sr.SchemaReference{{Name: about.money, Subject: moneySubject, Version: 1}}
	}
	return schema
}

// Returns the error code, or 0 on success.
func franzCode(err error) int {
	var failure *sr.ResponseError
	if errors.As(err, &failure) {
		return failure.ErrorCode
	}
	check(err)
	return 0
}

func codeOf[T any](_ T, err error) int { return franzCode(err) }

// Registers a compatible and an incompatible version of a schema with a reference.
func franzEvolve(params params) any {
	registry := franzClient(params.url)
	all := report{}
	for _, kind := range kinds {
		money, order := params.name+"-"+kind+"-money", params.name+"-"+kind+"-order"
		must(registry.CreateSchema(ctx, money, franzSchema("money", kind, "")))
		first := franzSchema("order", kind, money)
		created := must(registry.CreateSchema(ctx, order, first))
		found := must(registry.LookupSchema(ctx, order, first))
		noted := franzSchema("order-with-note", kind, money)
		broken := franzSchema("order-that-breaks", kind, money)
		verbose := sr.WithParams(ctx, sr.Verbose)
		refused := must(registry.CheckCompatibility(verbose, order, -1, broken))
		used := must(registry.SchemaReferences(ctx, money, 1))
		all[kind] = report{
			"found":      []any{found.ID == created.ID, found.Subject == order, found.Version},
			"again":      must(registry.RegisterSchema(ctx, order, first, -1, -1)) == created.ID,
			"references": []any{created.References[0].Name, created.References[0].Version},
			"used":       []any{len(used), used[0].Subject == order},
			"compatible": []any{must(registry.CheckCompatibility(ctx, order, 1, noted)).Is, refused.Is},
			"reasons":    len(refused.Messages) > 0,
			"second":     must(registry.CreateSchema(ctx, order, noted)).Version,
			"refused":    codeOf(registry.CreateSchema(ctx, order, broken)),
			"versions":   must(registry.SubjectVersions(ctx, order)),
			"schemas":    len(must(registry.Schemas(ctx, order))),
			"kept":       franzCode(registry.DeleteSchema(ctx, money, 1, sr.SoftDelete)),
		}
	}
	return all
}

// Exercises the client's subject and config operations.
func franzAdmin(params params) any {
	registry := franzClient(params.url)
	orders, users := params.name+"-orders", params.name+"-users"
	user := sr.Schema{
		Schema:         userSchema(params),
		SchemaMetadata: &sr.SchemaMetadata{Properties: map[string]string{"team": "blue"}},
		SchemaRuleSet:  &sr.SchemaRuleSet{DomainRules: []sr.SchemaRule{{Name: "adult", Type: "CEL", Expr: "true", Kind: sr.SchemaRuleKindCondition, Mode: sr.SchemaRuleModeWrite}}},
	}
	types := []string{}
	for _, each := range must(registry.SupportedTypes(ctx)) {
		types = append(types, each.String())
	}
	slices.Sort(types)
	must(registry.CreateSchema(ctx, orders, sr.Schema{Schema: `"long"`}))
	created := must(registry.CreateSchema(ctx, users, user))
	ids := must(registry.SchemaIDsByGUID(ctx, created.GUID))
	all := report{
		"types":          types,
		"contexts":       must(registry.Contexts(ctx))[0],
		"rule":           created.SchemaRuleSet.DomainRules[0].Name,
		"by_guid":        must(registry.SchemaByGUID(ctx, created.GUID)).Schema.Schema == user.Schema,
		"ids":            []any{ids[0].Context, ids[0].ID == created.ID},
		"by_id":          must(registry.SchemaByID(ctx, created.ID)).Schema == user.Schema,
		"text":           must(registry.SchemaTextByID(ctx, created.ID)) == user.Schema,
		"of_version":     must(registry.SchemaTextByVersion(ctx, users, -1)) == user.Schema,
		"subjects_of_id": len(must(registry.SubjectsByID(ctx, created.ID))),
		"versions_of_id": must(registry.SchemaVersionsByID(ctx, created.ID))[0].Version,
		"all": slices.ContainsFunc(must(registry.AllSchemas(ctx)), func(it sr.SubjectSchema) bool {
			return it.Subject == users && it.ID == created.ID
		}),
		"subjects": must(registry.Subjects(sr.WithParams(ctx, sr.SubjectPrefix(params.name)))),
	}

	global := registry.Compatibility(ctx)[0]
	set := registry.SetCompatibility(ctx, sr.SetCompatibility{Level: sr.CompatFull}, orders)[0]
	all["default"] = global.Level.String()
	all["no_config"] = franzCode(registry.Compatibility(ctx, orders+"-no")[0].Err)
	all["set"] = []any{set.Level.String(), set.Err == nil}
	all["level"] = registry.Compatibility(ctx, orders)[0].Level.String()
	check(registry.ResetCompatibility(ctx, orders)[0].Err)
	all["config_gone"] = franzCode(registry.Compatibility(ctx, orders)[0].Err)

	all["mode"] = registry.Mode(ctx)[0].Mode.String()
	all["no_mode"] = franzCode(registry.Mode(ctx, orders)[0].Err)
	imported := params.name + "-imported"
	all["import"] = registry.SetMode(ctx, sr.ModeImport, imported)[0].Mode.String()
	all["imported"] = must(registry.RegisterSchema(ctx, imported, sr.Schema{Schema: `"string"`}, 4711, 7))
	all["as"] = must(registry.SubjectVersions(ctx, imported))
	check(registry.ResetMode(ctx, imported)[0].Err)
	all["import_ended"] = codeOf(registry.RegisterSchema(ctx, imported, sr.Schema{Schema: `"bytes"`}, 4712, 8))

	all["too_early"] = franzCode(registry.DeleteSchema(ctx, orders, 1, sr.HardDelete))
	check(registry.DeleteSchema(ctx, orders, -1, sr.SoftDelete))
	all["with_deleted"] = must(registry.SubjectVersions(sr.WithParams(ctx, sr.ShowDeleted), orders))
	check(registry.DeleteSchema(ctx, orders, 1, sr.HardDelete))
	all["subject_deleted"] = must(registry.DeleteSubject(ctx, users, sr.SoftDelete))
	all["gone"] = must(registry.DeleteSubject(ctx, users, sr.HardDelete))

	context := ":." + strings.ReplaceAll(params.name, "-", "") + ":"
	inContext := must(registry.CreateSchema(ctx, context+"orders", sr.Schema{Schema: `"int"`}))
	all["in_context"] = []any{inContext.Subject == context+"orders", inContext.ID, inContext.Version}
	all["unknown"] = []int{
		codeOf(registry.SchemaByVersion(ctx, users, -1)),
		codeOf(registry.SchemaByID(ctx, 999_999)),
		codeOf(registry.CreateSchema(ctx, orders, sr.Schema{Schema: `{"type":"no"}`})),
	}
	return all
}

// Returns a serde per format for the given schema ids.
func franzSerde(ids map[string]int) map[string]*sr.Serde {
	must(avro.Parse(schemaText("money", "avro")))
	schema := must(avro.Parse(schemaText("order", "avro")))
	serdes := map[string]*sr.Serde{"avro": {}, "json": {}, "protobuf": {}}
	serdes["avro"].Register(ids["avro"], Order{},
		sr.EncodeFn(func(order any) ([]byte, error) { return avro.Marshal(schema, order) }),
		sr.DecodeFn(func(data []byte, order any) error { return avro.Unmarshal(schema, data, order) }))
	serdes["json"].Register(ids["json"], Order{}, sr.EncodeFn(json.Marshal), sr.DecodeFn(json.Unmarshal))
	serdes["protobuf"].Register(ids["protobuf"], Order{}, sr.Index(0),
		sr.EncodeFn(func(order any) ([]byte, error) { return proto.Marshal(messageOf(order.(Order))) }),
		sr.DecodeFn(func(data []byte, order any) error {
			message := dynamicpb.NewMessage(orderType())
			err := proto.Unmarshal(data, message)
			*order.(*Order) = orderOf(message)
			return err
		}))
	return serdes
}

func franzWrite(params params) any {
	registry := franzClient(params.url)
	ids := map[string]int{}
	for _, kind := range kinds {
		money := params.name + "-money." + kind
		if kind == "protobuf" {
			money = formats[kind].money
		}
		subject := params.name + "-" + kind + "-value"
		ids[kind] = must(registry.CreateSchema(ctx, subject, franzSchema("order", kind, money))).ID
	}
	order := Order{ID: "franz-go", Total: Money{Currency: "EUR", Cents: 4200}}
	values := map[string][]byte{}
	for kind, serde := range franzSerde(ids) {
		values[kind] = must(serde.Encode(order))
	}
	return writeOrders(params, values)
}

func franzRead(params params) any {
	registry := franzClient(params.url)
	return readOrders(params, func(kind, topic string, value []byte) (order Order) {
		id, _, err := (&sr.ConfluentHeader{}).DecodeID(value)
		check(err)
		must(registry.SchemaByID(ctx, id))
		check(franzSerde(map[string]int{kind: id})[kind].Decode(value, &order))
		return order
	})
}
