// @tools jdk maven confluent-java

import { t } from '#tap'
import { unique } from '../../../support/clients/kafkajs.ts'
import { java, orderOf, registerMoney, startRegistry } from '../clients.ts'

const registry = await startRegistry(t)
const { url, bootstrap } = registry

t.test('schemas reference other schemas and evolve', async (t) =>
  t.strictSame(await java('evolve', url, unique('java')), {
    found: [true, 1],
    again: true,
    by_id: true,
    references: 'shop.Money',
    compatible: [true, false],
    reasons: true,
    second: true,
    refused: [409, 409],
    versions: [1, 2],
    kept: [422, 42206],
  }),
)

t.test('all subject and config operations of the client work', async (t) => {
  const name = unique('java')
  t.strictSame(await java('admin', url, name), {
    registered: true,
    by_guid: true,
    with_metadata: 1,
    subjects: [`${name}-orders`, `${name}/users`],
    subjects_of_id: [`${name}/users`],
    versions_of_id: 1,
    contexts: true,
    version: true,
    default: 'BACKWARD',
    no_config: [404, 40408],
    set: 'FULL',
    config: ['NONE', 'major'],
    config_gone: [404, 40408],
    mode: 'READWRITE',
    read_only: 'READONLY',
    read_only_error: [422, 42205],
    too_early: [404, 40407],
    deleted: 1,
    with_deleted: [1],
    hard_deleted: 1,
    subject_deleted: [1],
    gone: [1],
    unknown: [
      [404, 40401],
      [404, 40403],
    ],
  })
})

t.test('KafkaAvroDeserializer reads the output of KafkaAvroSerializer', async (t) => {
  const name = await registerMoney(registry)
  t.strictSame(await java('write', url, name, bootstrap), { left: 0 })
  t.strictSame(await java('read', url, name, bootstrap, '1'), { avro: [orderOf('java')] })
})
