// @tools python-codecs
// @timeout 600

// samsa generates records for random schemas, and fastavro and Google's protobuf decode them.
// RANDOM_RECORDS_SEEDS=1-500 selects the seeds.
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { t } from '#tap'
import { compileGenerator } from '../../../src/tools/record-io/generate/generator.ts'
import { valueJob } from '../../../src/tools/schema-registry/decoding/value-job.ts'
import { temporaryDirectory } from '../../support/teardown.ts'
import { type Case, reference, SEEDS } from './reference.ts'

const RECORDS_PER_SCHEMA = 10

for (const type of ['AVRO', 'PROTOBUF'] as const) {
  t.test(`generated ${type} records are valid`, async (t) => {
    const results = []
    for (const { seed, schema: text } of await reference<Case>('generate', type, ...SEEDS)) {
      const schema = { type, source: { schema: text, references: [] } }
      const next = (await compileGenerator({ schema, randomSeed: seed })).start('t')
      const values = Array.from({ length: RECORDS_PER_SCHEMA }, (_, i) =>
        String(next(Date.UTC(2026, 0, 1) + i * 1_234_567).record.value),
      )
      const { data, ends, problem, warnings } = await valueJob.run({ ...schema, values })
      t.strictSame([problem, warnings], [undefined, []], `seed ${seed} is serialized`)
      const records = ends.map((end, i) => ({
        json: values[i],
        hex: data.toString('hex', ends[i - 1] ?? 0, end),
      }))
      results.push({ seed, records })
    }
    const file = join(temporaryDirectory(t), 'generated.json')
    writeFileSync(file, JSON.stringify(results))
    t.strictSame(await reference('decode', type, file), [])
  })
}
