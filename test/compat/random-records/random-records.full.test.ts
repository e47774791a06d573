// @tools python-codecs
// @timeout 600

// Random schemas and binary records pass through show, produce, export and import. fastavro and Google's
// protobuf write the records and verify the results. RANDOM_RECORDS_SEEDS=1-500 selects the seeds.
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expectWarning, type Test, t } from '#tap'
import { type RunningBroker, startBroker } from '../../../src/index.ts'
import { runCommand } from '../../../src/tools/cli/run.ts'
import { framed } from '../../../src/tools/schema-registry/decoding/framing.ts'
import { type JsonObject, parseJson, printJson } from '../../../src/util/json.ts'
import { temporaryDirectory } from '../../support/teardown.ts'
import { type Case, reference, SEEDS } from './reference.ts'

const directory = temporaryDirectory(t)

const samsa = ({ bootstrapServers }: RunningBroker, name: string, ...args: string[]) =>
  runCommand(name, [...args, '--json', '--bootstrap', bootstrapServers], {})

/** Returns the JSON text of each value, or undefined if it cannot be decoded. */
async function show(broker: RunningBroker, topic: string): Promise<(string | undefined)[]> {
  const [output] = await samsa(broker, 'records', topic)
  const records = (parseJson(output!) as JsonObject).get('records') as JsonObject[]
  return records.map((each) =>
    each.has('decodedValue') ? printJson(each.get('decodedValue')!) : undefined,
  )
}

/** The schemas are the versions of one subject, so each one's id is also its version. */
const SUBJECT = 't-value'

async function showAndProduce(t: Test, broker: RunningBroker, cases: readonly Case[]) {
  const written = cases.flatMap(({ valid, mutated }, index) =>
    [...valid, ...mutated].map((original, i) => ({
      id: index + 1,
      original,
      isMutated: i >= valid.length,
    })),
  )
  const records = written.map(({ id, original }) => ({
    value: framed(id, Buffer.from(original, 'hex')),
  }))
  await broker.seed({ topics: { shown: { records }, produced: { partitions: cases.length } } })
  const texts = await show(broker, 'shown')
  const all = written.map((each, i) => ({ ...each, shown: texts[i] }))
  t.strictSame(
    all.filter(({ shown, isMutated }) => !shown && !isMutated),
    [],
    'every valid record is shown',
  )
  const results: { seed: number; records: readonly object[] }[] = []
  for (const [partition, { seed }] of cases.entries()) {
    const own = all.filter(({ id, shown }) => id === partition + 1 && shown)
    const values = own.map(({ shown }) => shown!)
    const options = [
      '--value-subject',
      SUBJECT,
      '--value-version',
      `${partition + 1}`,
      '--partition',
      `${partition}`,
    ]
    await t.resolves(
      samsa(broker, 'produce', 'produced', ...values, ...options),
      `seed ${seed}: every shown record is accepted`,
    )
    const stored = await broker.topic('produced').records({ partition })
    const produced = stored.map(({ valueBytes }) => Buffer.from(valueBytes!).toString('hex', 5))
    t.equal(produced.length, own.length)
    results.push({ seed, records: produced.map((hex, i) => ({ ...own[i], produced: hex })) })
  }
  return results
}

async function exportAndImport(t: Test, source: RunningBroker, cases: readonly Case[]) {
  // Each key is a 64-bit integer that starts like the id of its value's schema.
  const recordsFrom = (firstId: number) =>
    cases.flatMap(({ valid }, index) =>
      valid.map((hex, i) => ({
        key: framed(1 + index, Buffer.of(0xff, i, 0x80)),
        value: framed(firstId + index, Buffer.from(hex, 'hex')),
      })),
    )
  const file = join(directory, 'export.jsonl')
  expectWarning(t, /Schema \d+ has id \d+ in this registry, so its records now use that id$/)
  expectWarning(t, /the record.key starts like schema id \d+, .* Such keys keep their bytes$/)
  await source.seed({ topics: { t: { records: recordsFrom(1) } } })
  await samsa(source, 'export', 't', file)
  const shown = await show(source, 't')
  for (const isRemote of [false, true]) {
    await using target = await startWithSchemas([{ schemaType: 'AVRO', schema: '"int"' }])
    const options = isRemote ? ['--schema-registry', target.schemaRegistry!.url] : []
    await samsa(target, 'import', 'copy', file, ...options)
    const copied = await target.topic('copy').records()
    t.strictSame(
      copied.map(({ keyBytes, valueBytes }) => hexOf({ key: keyBytes!, value: valueBytes! })),
      recordsFrom(2).map(hexOf),
      'only the schema ids of the values change',
    )
    t.strictSame(await show(target, 'copy'), shown, 'the copy has the same decoded values')
  }
}

const hexOf = ({ key, value }: Record<'key' | 'value', Uint8Array>): string =>
  [key, value].map((bytes) => Buffer.from(bytes).toString('hex')).join(' ')

const startWithSchemas = (
  versions: readonly { schemaType: 'AVRO' | 'PROTOBUF'; schema: string }[],
) =>
  startBroker({
    schemaRegistry: true,
    seed: { schemas: { [SUBJECT]: { compatibility: 'NONE', versions } } },
  })

for (const schemaType of ['AVRO', 'PROTOBUF'] as const) {
  t.test(`random ${schemaType} records keep their meaning`, async (t) => {
    const cases = await reference<Case>('generate', schemaType, ...SEEDS)
    await using broker = await startWithSchemas(cases.map(({ schema }) => ({ schemaType, schema })))
    const results = await showAndProduce(t, broker, cases)
    const file = join(directory, 'results.json')
    writeFileSync(file, JSON.stringify(results))
    const count = results.flatMap(({ records }) => records).length
    t.strictSame(
      await reference('verify', schemaType, file),
      [],
      `the reference agrees on ${count} records`,
    )
    await exportAndImport(t, broker, cases)
  })
}
