schemas:
  customers-value:
    versions:
      - schemaType: PROTOBUF
        schema: 'syntax = "proto3"; message Customer { string name = 1; }'
  orders-value:
    compatibility: FULL
    versions:
      - schema: { type: record, name: Order, fields: [{ name: id, type: int }] }
topics:
  orders:
    partitions: 3
    configs: { retention.ms: -1, cleanup.policy: compact }
    records:
      - { key: a, value: { base64: AAAAAAIO }, headers: { trace: "1" } } # { id: 7 } with schema 2
      - { key: b, value: null }
      - { key: ü, value: { base64: /wAB }, partition: 2 }
  jobs:
    records: [{ value: a }, { value: b }, { value: c }, { value: d }]
groups:
  billing: { offsets: { jobs: 3 } }
shareGroups:
  workers: { configs: { share.auto.offset.reset: earliest } }
