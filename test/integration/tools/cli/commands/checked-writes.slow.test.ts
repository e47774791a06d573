import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expectWarning, type Test, t } from '#tap'
import { type RunningBroker, startBroker } from '../../../../../src/index.ts'
import { runCommand } from '../../../../../src/tools/cli/run.ts'
import { assertMatch } from '../../../../support/assert-match.ts'
import { contentsOf } from '../../../../support/clients/dead-letters.ts'
import { WITHOUT_NOTES } from '../../../../support/stderr.ts'
import { temporaryDirectory } from '../../../../support/teardown.ts'

const configs = { 'confluent.value.schema.validation': 'true' }
const config = { 'samsa.schema.validation.payload.enable': 'true' }
const versions = (schema: string) => ({ versions: [{ schema }] })
const schemas = { 'orders-value': versions('"string"') }
/** The Avro string `a` with schema id 1. */
const VALID = Buffer.of(0, 0, 0, 0, 1, 2, 97)

/** Returns the output of a command, or its error. */
async function run(broker: RunningBroker, command: string, ...args: string[]): Promise<string> {
  const environment = { SAMSA_BOOTSTRAP: broker.bootstrapServers }
  return runCommand(command, args, environment, () => {}, WITHOUT_NOTES).then(
    (lines) => lines.join('\n'),
    String,
  )
}

async function post(broker: RunningBroker, path: string, body: object): Promise<string> {
  const response = await fetch(`${broker.controlUrl}/console/api/topics/${path}`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify(body),
  })
  return response.text()
}

function fileOf(t: Test, content: string): string {
  const file = join(temporaryDirectory(t), 'orders.jsonl')
  writeFileSync(file, content)
  return file
}

const tokensIn = (message: string): string[] => message.match(/(?<=--resume )\S+/g) ?? []

for (const [value, reason] of [
  [Buffer.from('text'), 'has no schema id'],
  [VALID.subarray(0, 6), 'does not match schema 1'],
] as const) {
  t.test(`nothing is written if one value ${reason}`, async (t) => {
    const records = Array.from({ length: 3000 }, (_, i) => ({ value: i === 2500 ? value : VALID }))
    const seed = { schemas, topics: { dlt: { records }, orders: { configs } } }
    await using broker = await startBroker({ schemaRegistry: true, controlPort: 0, config, seed })
    const lines = records
      .map((each) => `{"value":{"base64":"${each.value.toString('base64')}"}}`)
      .join('\n')
    const file = fileOf(t, lines)
    const naming = (at: string) => new RegExp(`${at}.*: orders: INVALID_RECORD: .*${reason}`)
    for (const dryRun of [true, false]) {
      const flags = dryRun ? ['--dry-run'] : []
      t.match(
        await run(broker, 'resend', 'dlt', '--to=orders', ...flags),
        naming('offset 2500 of dlt-0'),
      )
      t.match(await run(broker, 'import', 'orders', file, ...flags), naming('line 2501'))
      const upload = { name: 'a.jsonl', base64: btoa(lines), dryRun }
      t.match(await post(broker, 'orders/import-file', upload), naming('line 2501'))
    }
    const confirm = { count: 3000, to: 'orders' }
    t.match(await post(broker, 'dlt/resend', { confirm }), naming('offset 2500'))
    await t.rejects(broker.seed(file), naming('line 2501'))
    await t.rejects(broker.seed({ schemas, topics: { orders: { records } } }), naming('2500'))
    await t.rejects(broker.topic('orders').produce(...records), naming('2500'))
    t.equal(await broker.topic('orders').count(), 0)

    t.equal(
      await run(broker, 'resend', 'dlt', '--to=orders', '--max=2500'),
      'resent 2500 to orders',
    )
    t.equal(
      await run(broker, 'resend', 'dlt', '--to=orders', '--from=2501'),
      'resent 499 to orders',
    )
  })
}

t.test('a dry run accounts for the schemas that the import would register', async (t) => {
  expectWarning(t, /: Schema 1 has id 3 in this registry/)
  expectWarning(t, /: Schema 2 has id 4 in this registry/)
  const item = '{"type":"enum","name":"Item","symbols":["A"]}'
  const schema = '{"type":"record","name":"Order","fields":[{"name":"item","type":"Item"}]}'
  const order = {
    versions: [{ schema, references: [{ name: 'Item', subject: 'item', version: 1 }] }],
  }
  const orders = { configs, valueSchema: 'orders-value', records: [{ value: { item: 'A' } }] }
  const seed = { schemas: { item: versions(item), 'orders-value': order }, topics: { orders } }
  await using source = await startBroker({ schemaRegistry: true, config, seed })
  const file = fileOf(t, '')
  await run(source, 'export', 'orders', file)

  const byName = {
    ...configs,
    'confluent.value.subject.name.strategy':
      'io.confluent.kafka.serializers.subject.RecordNameStrategy',
  }
  const topics = {
    orders: { configs },
    copy: { configs },
    avro: { configs },
    named: { configs: byName },
  }
  // The export's ids belong to other schemas here.
  const taken = { other: versions('"long"'), 'copy-value': versions('"int"') }
  await using target = await startBroker({
    schemaRegistry: true,
    config,
    seed: { topics, schemas: taken },
  })
  const expectBoth = async (pattern: RegExp, ...args: string[]): Promise<void> => {
    t.match(await run(target, 'import', ...args, '--dry-run'), pattern)
    t.match(await run(target, 'import', ...args), pattern)
  }
  const accepted = /import(ed)? 1 to/
  await expectBoth(/not registered under subject copy-value/, 'copy', file)
  await expectBoth(/not registered under subject Order/, 'named', file)
  for (const flag of ['--skip-schemas', '--renumber-values=none']) {
    await expectBoth(/not registered under subject orders-value/, 'orders', file, flag)
  }
  await expectBoth(accepted, 'orders', file)
  await target.seed({ schemas: { Order: order } })
  await expectBoth(accepted, 'named', file)

  const sized = (text: string) => String.fromCharCode(2 * text.length) + text
  const sync = 's'.repeat(16)
  const avro = fileOf(
    t,
    `Obj\x01\x02${sized('avro.schema')}${sized(item)}\0${sync}\x02${sized('\0')}${sync}`,
  )
  await expectBoth(/not registered under subject Item/, 'named', avro)
  await expectBoth(accepted, 'avro', avro)
})

t.test(
  'validation that cannot be read causes a warning, and the broker names the record',
  async (t) => {
    const topics = { orders: { configs }, dlt: { records: [{ value: VALID }, { value: 'text' }] } }
    await using broker = await startBroker({ schemaRegistry: true, seed: { schemas, topics } })
    await broker.faults.error('Fetch', 'TOPIC_AUTHORIZATION_FAILED', {
      topic: '_schemas',
      times: 2,
    }).ready
    t.match(
      await run(broker, 'resend', 'dlt', '--to=orders', '--dry-run', '--json'),
      /not checked in advance/,
    )
    t.match(
      await run(broker, 'resend', 'dlt', '--to=orders'),
      /offset 1 of dlt-0: orders-0: .*no schema id/,
    )
  },
)

for (const command of ['import', 'resend']) {
  t.test(`${command} continues after failures without duplicates`, async (t) => {
    const records = Array.from({ length: 3300 }, (_, i) => ({
      key: i % 2 ? `k${i}` : null,
      value: `${i}`.padEnd(50),
    }))
    // Each partition needs several batches.
    const three = { partitions: 3, configs: { 'max.message.bytes': '30000' } }
    const topics = { dlt: { partitions: 2, records }, orders: three, expected: three }
    await using broker = await startBroker({ seed: { topics } })
    const file = fileOf(t, records.map((each) => JSON.stringify(each)).join('\n'))
    const write = (topic: string, ...flags: string[]) =>
      run(
        broker,
        command,
        ...(command === 'import' ? [topic, file] : ['dlt', '--to', topic]),
        ...flags,
      )
    let resume: string[] = []
    for (let attempt = 0; attempt < 2; attempt++) {
      await broker.faults.error('Produce', 'POLICY_VIOLATION', {
        topic: 'orders',
        onCall: 2,
        times: 1,
      }).ready
      const message = await write('orders', ...resume)
      t.match(message, /Written: the records for orders-\d up to (line \d+|offset \d+ of dlt)/)
      resume = ['--resume', ...tokensIn(message)]
    }
    const rest = records.length - (await broker.topic('orders').count())
    t.match(
      await write('orders', ...resume, '--dry-run'),
      new RegExp(`would ${command} ${rest} to`),
    )
    t.match(await write('expected', ...resume), /requires the target orders with 3 partitions/)
    t.match(await write('orders', '--resume=7/orders:3,0=1'), /belongs to another input/)
    t.match(await write('orders', '--resume=7/orders'), /token is invalid/)
    await write('expected')
    if (command === 'resend') {
      t.match(await write('orders', ...resume, '--from=9'), /selection with 1650 records/)
      const end = (await contentsOf(broker, 'dlt')).filter((each) => each.partition === 0).length
      await broker.topic('dlt').produce({ partition: 0, value: 'later' })
      await broker.topic('expected').produce({ partition: end % 3, value: 'later' })
    }
    await write('orders', ...resume)
    const sorted = async (topic: string) =>
      (await contentsOf(broker, topic))
        .map((each) => `${each.partition} ${each.valueBytes}`)
        .sort()
        .join()
    t.equal(await sorted('orders'), await sorted('expected'))
  })
}

t.test('a batch with an unknown outcome has one token', async (t) => {
  await using broker = await startBroker({ seed: { topics: { orders: { partitions: 3 } } } })
  const args = ['orders', fileOf(t, '{"n":0}\n{"n":1}\n{"n":2}')]
  await broker.faults.error('Produce', 'UNKNOWN_SERVER_ERROR', { partition: 1, times: 1 }).ready
  const message = await run(broker, 'import', ...args)
  t.match(message, /The records for orders-1 at line 2 may also have been written/)
  t.notMatch(message, /\n(?!To )/, 'the terminal would escape another line break after a token')
  const resume = ['--resume', ...tokensIn(message)]
  t.match(await run(broker, 'import', ...args, ...resume, '--dry-run'), /would import 1 to/)
  await run(broker, 'import', ...args, ...resume)
  t.strictSame(
    (await contentsOf(broker, 'orders')).map(({ partition }) => partition).sort(),
    [0, 1, 2],
  )
})

t.test('a dry run applies the size limits to the batch that the topic would store', async (t) => {
  const small = { 'max.message.bytes': 2_000_000, 'segment.bytes': 2 ** 20 }
  const topics = {
    small: { configs: small },
    gzip: { configs: { ...small, 'compression.type': 'gzip' } },
    plain: { configs: { 'compression.type': 'uncompressed' } },
  }
  await using broker = await startBroker({ seed: { topics } })
  const file = fileOf(t, JSON.stringify({ value: 'x'.repeat(1_100_000) }))
  t.match(await run(broker, 'import', 'small', file, '--dry-run'), /line 1.*segment.bytes is/)
  t.equal(await run(broker, 'import', 'gzip', file), 'imported 1 to gzip')
  t.match(
    await run(broker, 'resend', 'gzip', '--to=plain', '--dry-run'),
    /offset 0.*max.message.bytes/,
  )
  t.equal(await run(broker, 'resend', 'gzip', '--to=small'), 'resent 1 to small')
})

t.test('the advice for values without a schema id works', async (t) => {
  const schema = '{"type":"record","name":"R","fields":[{"name":"n","type":"int"}]}'
  const seed = { schemas: { 'orders-value': versions(schema) }, topics: { orders: { configs } } }
  await using broker = await startBroker({ schemaRegistry: true, controlPort: 0, config, seed })
  const file = fileOf(t, '{"n":1}')
  t.match(
    await run(broker, 'import', 'orders', file, '--skip-schemas'),
    /run: samsa import orders \S+ --value-subject orders-value$/,
  )
  await run(broker, 'import', 'orders', file, '--value-subject', 'orders-value')
  const upload = (valueSubject?: string) =>
    post(broker, 'orders/import-file', {
      name: 'a.jsonl',
      base64: btoa('{"n":1}'),
      valueSubject,
      skipSchemas: true,
    })
  t.match(
    await upload(),
    /set value subject.*samsa import orders a.jsonl --value-subject orders-value/,
  )
  t.match(await upload('absent'), /absent.*not found/)
  await upload('orders-value')
  const records = [{ value: { n: 1 } }]
  await t.rejects(
    broker.seed({ topics: { orders: { records, valueSchema: null } } }),
    /set valueSchema to orders-value/,
  )
  await broker.seed({ topics: { orders: { records, valueSchema: 'orders-value' } } })
  t.equal(await broker.topic('orders').count(), 3)
})

t.test('a refused resend, import or registration names the next step', async (t) => {
  const records = [VALID, 'text', VALID].map((value) => ({ value }))
  const topics = { dlt: { records }, orders: { configs }, copy: { configs } }
  await using broker = await startBroker({ schemaRegistry: true, seed: { schemas, topics } })
  const refusal = await run(broker, 'resend', 'dlt', '--to=orders')
  for (const range of ['--partition 0 --until 1', '--partition 0 --from 2']) {
    t.match(refusal, new RegExp(range))
    t.equal(
      await run(broker, 'resend', 'dlt', '--to=orders', ...range.split(' ')),
      'resent 1 to orders',
    )
  }

  const file = fileOf(t, '')
  await run(broker, 'export', 'orders', file)
  t.match(
    await run(broker, 'import', 'copy', file),
    /schemas show orders-value 1 > FILE.*schemas register copy-value FILE --type avro$/,
  )
  const register = (schema: string, type: string) =>
    run(broker, 'schemas', 'register', 'copy-value', fileOf(t, schema), '--type', type)
  t.match(await register('{"$ref":"item.json"}', 'json'), /item.json.*--reference NAME=/)
  t.match(await register('{"type":"array","items":"Item"}', 'avro'), /Item.*--reference NAME=/)
  await register(await run(broker, 'schemas', 'show', 'orders-value', '1'), 'avro')
  t.equal(await run(broker, 'import', 'copy', file), 'imported 2 to copy')
})

t.test('a filter reports the records that it could not decode', async (t) => {
  const values = [VALID, VALID.subarray(0, 6), VALID, Buffer.of(0, 0, 0, 0, 9, 0)]
  const topics = {
    dlt: { records: values.map((value, i) => ({ key: `k${i}`, value })) },
    orders: {},
  }
  await using broker = await startBroker({
    schemaRegistry: true,
    controlPort: 0,
    seed: { schemas, topics },
  })
  const resend = (...flags: string[]) =>
    run(broker, 'resend', 'dlt', '--to=orders', '--json', ...flags)
  const skipped = /skipped 2 records that it could not decode: partition 0, offset 1, 3\./
  const refusal = await resend('--filter=$=a')
  t.match(refusal, skipped)
  t.match(refusal, /the selection is incomplete: .*add --allow-incomplete/s)
  t.equal(await broker.topic('orders').count(), 0)
  expectWarning(t, skipped)
  assertMatch(t, JSON.parse(await resend('--filter=$=a', '--allow-incomplete')), {
    resent: 2,
    warnings: [skipped],
  })
  const advised = /--partition 0 --from 1 --num 1/.exec(refusal)![0]
  t.equal(JSON.parse(await resend(...advised.split(' '))).resent, 1)
  t.match(await resend('--filter=$!=a'), /accepted 2 records/)
  t.strictSame(JSON.parse(await resend('--filter=$=a', '--key=k0')).warnings, [])
  const file = fileOf(t, 'previous')
  const exportTo = (...flags: string[]) =>
    run(broker, 'export', 'dlt', file, '--filter=$=a', '--json', ...flags)
  t.match(await exportTo(), /the selection is incomplete: .*skipped 2 records/)
  t.equal(readFileSync(file, 'utf8'), 'previous')
  const allowed = await exportTo('--allow-incomplete')
  t.match(allowed, skipped)
  t.equal(JSON.parse(allowed).exported, 2)

  const conditions = [{ place: 'json', name: '$', operator: 'is', text: 'a' }]
  t.match(await post(broker, 'dlt/resend', { conditions }), skipped)
  t.match(await post(broker, 'dlt/export', { conditions, at: { edge: 'oldest' } }), /"skipped":2/)
  const lastPage = { conditions, at: { edge: 'newest' }, direction: 'before', max: 1 }
  t.match(await post(broker, 'dlt/messages', lastPage), /"skipped":1,.*"offset":3/)
})
