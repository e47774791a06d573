// @tools go confluent-serializers node-registry-clients
// @timeout 900

import { t } from '#tap'
import { unique } from '../../../support/clients/kafkajs.ts'
import { goClients, startRegistry } from '../clients.ts'

const { url } = await startRegistry(t)
const client = await goClients(t)

const evolved = (money: string) => ({
  found: [true, true, 1],
  again: true,
  references: [money, true, 1],
  compatible: [true, false],
  second: true,
  refused: 409,
  versions: [1, 2],
  kept: 42206,
})

t.test('confluent-kafka-go: schema references and evolution', async (t) =>
  t.strictSame(await client('confluent')('evolve', url, unique('go')), {
    avro: evolved('shop.Money'),
    json: evolved('money.json'),
    protobuf: evolved('shop/money.proto'),
  }),
)

t.test('confluent-kafka-go: subjects and settings', async (t) =>
  t.strictSame(await client('confluent')('admin', url, unique('go')), {
    by_guid: true,
    by_id: true,
    config: ['NONE', 'major', { owner: 'shop' }],
    config_or_default: 'BACKWARD',
    contexts: '.',
    default: 'BACKWARD',
    deleted: 1,
    hard_deleted: 1,
    gone: [1],
    level: 'FORWARD',
    no_config: 40408,
    set: 'FORWARD',
    subject_deleted: [1],
    subjects: true,
    too_early: 40407,
    unknown: [40401, 40403, 42201],
    version: 1,
    versions_of_id: 1,
    with_deleted: 1,
    with_metadata: 1,
    without: 40403,
  }),
)

t.test('confluent-kafka-go executes schema rules', async (t) =>
  t.strictSame(await client('confluent')('rules', url, unique('go')), {
    refused: true,
    migrated: { number: 'a', cents: 1 },
  }),
)

const created = (money: string) => ({
  found: [true, true, 1],
  again: true,
  references: [money, 1],
  used: [1, true],
  compatible: [true, false],
  reasons: true,
  second: 2,
  refused: 409,
  versions: [1, 2],
  schemas: 2,
  kept: 42206,
})

t.test('franz-go: schema references and evolution', async (t) =>
  t.strictSame(await client('franz-go')('evolve', url, unique('go')), {
    avro: created('shop.Money'),
    json: created('money.json'),
    protobuf: created('shop/money.proto'),
  }),
)

t.test('franz-go: subjects, settings, import and contexts', async (t) => {
  const name = unique('go')
  t.strictSame(await client('franz-go')('admin', url, name), {
    all: true,
    as: [7],
    by_guid: true,
    by_id: true,
    config_gone: 40408,
    contexts: '.',
    default: 'BACKWARD',
    gone: [1],
    ids: ['.', true],
    import: 'IMPORT',
    import_ended: 42205,
    imported: 4711,
    in_context: [true, 1, 1],
    level: 'FULL',
    mode: 'READWRITE',
    no_config: 40408,
    no_mode: 40409,
    of_version: true,
    rule: 'adult',
    set: ['FULL', true],
    subject_deleted: [1],
    subjects: [`${name}-orders`, `${name}-users`],
    subjects_of_id: 1,
    text: true,
    too_early: 40407,
    types: ['AVRO', 'JSON', 'PROTOBUF'],
    unknown: [40401, 40403, 42201],
    versions_of_id: 1,
    with_deleted: [1],
  })
})
