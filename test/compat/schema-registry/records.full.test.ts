// @tools go confluent-serializers node-registry-clients
// @timeout 900

import { t } from '#tap'
import { goClients, node, orderOf, python, registerMoney, startRegistry } from './clients.ts'

const registry = await startRegistry(t)
const { url, bootstrap } = registry
const go = await goClients(t)

const clients = {
  python: python('records'),
  '@confluentinc/schemaregistry': node('confluent'),
  '@kafkajs/confluent-schema-registry': node('kafkajs'),
  'confluent-kafka-go': go('confluent'),
  'franz-go': go('franz-go'),
}
const name = await registerMoney(registry)
const writers = Object.keys(clients)
// The kafkajs serializer omits Protobuf message indexes, so other clients cannot read that format.
const protobufWriters = writers.filter((writer) => !writer.startsWith('@kafkajs'))
const counts = [writers, writers, protobufWriters].map(({ length }) => length).join()

// Schema texts use short type names and descriptors qualified ones, so they differ without
// `normalize`.
const versionsOf = { avro: [1], json: [1], protobuf: [1, 2] }

t.test('all clients write with the same schema versions', async (t) => {
  for (const client of Object.values(clients)) {
    t.strictSame(await client('write', url, name, bootstrap, '0,0,0'), { left: 0 })
  }
  for (const [kind, expected] of Object.entries(versionsOf)) {
    const versions = await fetch(`${url}/subjects/${name}-${kind}-value/versions`)
    t.strictSame(await versions.json(), expected, kind)
  }
})

for (const [reader, client] of Object.entries(clients)) {
  t.test(`${reader} reads the records of all clients`, async (t) =>
    t.strictSame(await client('read', url, name, bootstrap, counts), {
      avro: writers.map(orderOf),
      json: writers.map(orderOf),
      protobuf: protobufWriters.map(orderOf),
    }),
  )
}
