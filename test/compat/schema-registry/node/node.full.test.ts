// @tools node-registry-clients

import { t } from '#tap'
import { unique } from '../../../support/clients/kafkajs.ts'
import { node, startRegistry } from '../clients.ts'

const { url } = await startRegistry(t)

const evolved = (money: string) => ({
  found: [true, true, 1],
  again: true,
  references: [[money, true, 1]],
  compatible: [true, false],
  second: true,
  refused: [409, 409],
  versions: [1, 2],
  kept: [422, 42206],
})

t.test('@confluentinc/schemaregistry: schema references and evolution', async (t) =>
  t.strictSame(await node('confluent')('evolve', url, unique('node')), {
    avro: evolved('shop.Money'),
    json: evolved('money.json'),
    protobuf: evolved('shop/money.proto'),
  }),
)

t.test('@confluentinc/schemaregistry: subjects and settings', async (t) => {
  const name = unique('node')
  t.strictSame(await node('confluent')('admin', url, name), {
    registered: true,
    by_guid: true,
    by_id: true,
    version: 1,
    with_metadata: 1,
    without: [404, 40403],
    subjects: [`${name}-orders`, `${name}/users`],
    default: 'BACKWARD',
    no_config: [404, 40408],
    set: 'FULL_TRANSITIVE',
    level: 'FULL_TRANSITIVE',
    updated: { normalize: true, compatibility: 'NONE' },
    config: { compatibilityLevel: 'NONE', normalize: true },
    too_early: [404, 40407],
    deleted: 1,
    hard_deleted: 1,
    subject_deleted: [1],
    hidden: [404, 40401],
    with_deleted: 1,
    gone: [1],
    unknown: [
      [404, 40401],
      [404, 40403],
      [422, 42201],
      [422, 42201],
    ],
  })
})

t.test('@confluentinc/schemaregistry executes schema rules', async (t) =>
  t.strictSame(await node('confluent')('rules', url, unique('node')), {
    refused: true,
    migrated: { number: 'a', cents: 1 },
  }),
)

const registered = {
  again: true,
  first: true,
  latest: true,
  refused: [409],
  other_level: 'ConfluentSchemaRegistryCompatibilityError',
  unknown: 'ResponseError',
}

t.test('@kafkajs/confluent-schema-registry: schema references and evolution', async (t) =>
  t.strictSame(await node('kafkajs')('evolve', url, unique('node')), {
    avro: registered,
    json: registered,
    protobuf: registered,
  }),
)
