# yaml-language-server: $schema=node_modules/samsa/docs/samsa.schema.json
port: 9192
schemaRegistry: true
config:
  num.partitions: 3
seed:
  schemas:
    orders-value: { versions: [{ schema: schemas/order.avsc }] }
  topics:
    orders: { partitions: 6, file: data/orders.jsonl, keyField: id, valueSchema: orders-value }
    prices:
      configs: { cleanup.policy: compact }
      records: [{ key: tea, value: 3.50 }]
