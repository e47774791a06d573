// @tools confluent-serializers

import { t } from '#tap'
import { unique } from '../../../support/clients/kafkajs.ts'
import { python, startRegistry } from '../clients.ts'

const { url } = await startRegistry(t)

const evolved = (money: string) => ({
  found: [true, true, 1],
  again: true,
  references: [[money, true, 1]],
  used: true,
  compatible: [true, false],
  second: true,
  refused: [409, 409],
  versions: [1, 2],
  kept: [422, 42206],
})

t.test('schemas reference other schemas and evolve', async (t) =>
  t.strictSame(await python('scenarios')('evolve', url, unique('python')), {
    avro: evolved('shop.Money'),
    json: evolved('money.json'),
    protobuf: evolved('shop/money.proto'),
  }),
)

t.test('all subject and config operations of the client work', async (t) => {
  const name = unique('python')
  t.strictSame(await python('scenarios')('admin', url, name), {
    types: ['AVRO', 'JSON', 'PROTOBUF'],
    contexts: true,
    subjects: [`${name}-orders`, `${name}-users`],
    of_id: [`${name}-users`],
    versions_of_id: [1],
    by_guid: true,
    text: true,
    with_metadata: 1,
    without: [404, 40403],
    default: 'BACKWARD',
    no_config: [404, 40408],
    set: { compatibility: 'FULL' },
    level: 'FULL',
    config: ['NONE', 'major', { owner: 'shop' }],
    owner: { owner: 'shop' },
    config_gone: [404, 40408],
    mode: 'READWRITE',
    read_only: 'READONLY',
    read_only_error: [422, 42205],
    mode_of: 'READONLY',
    no_mode: [404, 40409],
    too_early: [404, 40407],
    deleted: 1,
    left: [2],
    with_deleted: [1, 2],
    hard_deleted: 1,
    id_gone: [404, 40403],
    subject_deleted: [1],
    hidden: [`${name}-orders`],
    shown: [`${name}-orders`, `${name}-users`],
    gone: [1],
    unknown: [
      [404, 40401],
      [404, 40402],
      [404, 40403],
      [422, 42201],
      [422, 42203],
    ],
  })
})

t.test('the client executes schema rules', async (t) =>
  t.strictSame(await python('scenarios')('rules', url, unique('python')), {
    refused: true,
    migrated: { number: 'a', cents: 1 },
  }),
)
