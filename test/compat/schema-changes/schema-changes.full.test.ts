// @tools protoc jdk maven avro
// @timeout 900

// The answers of `samsa schemas check` agree with what real decoders read from generated records.
import { join } from 'node:path'
import { type Test, t } from '#tap'
import { type Random, seededRandom } from '../../../src/env/random.ts'
import { inlineExecutor } from '../../../src/env/threads/executor.ts'
import { Formats } from '../../../src/tools/schema-registry/formats.ts'
import type { SchemaType } from '../../../src/tools/schema-registry/model.ts'
import { reviewChange } from '../../../src/tools/schema-registry/review.ts'
import { run } from '../../support/run.ts'
import { ciOrSoak } from '../../support/soak.ts'
import { AvroChanges } from './avro-changes.ts'
import { protobufPair } from './protobuf-changes.ts'

const FOLDER = 'test/compat/schema-changes'

async function compareAnswers(
  t: Test,
  schemaType: SchemaType,
  pairs: readonly (readonly [old: string, edited: string])[],
  [program, ...args]: readonly string[],
): Promise<void> {
  const formats = new Formats(inlineExecutor)
  const schemaOf = (schema: string) => ({
    name: '',
    schemaType,
    source: { schema, references: [] },
  })
  const cases = []
  for (const [seed, [old, edited]] of pairs.entries()) {
    const review = await reviewChange(formats, schemaOf(edited), [schemaOf(old)], 'FULL')
    const { backward, forward } = review.comparisons[0]!
    cases.push({ seed, writer: old, reader: edited, reading: backward })
    cases.push({ seed, writer: edited, reader: old, reading: forward })
  }
  const input = cases.map(({ writer, reader }) => JSON.stringify({ writer, reader })).join('\n')
  const { code, stdout, stderr } = await run(program!, args, { input, timeoutMs: 800_000 })
  t.equal(code, 0, 'the decoder ran', { stderr })
  const differences = stdout
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line))
  t.equal(differences.length, cases.length)
  const wrong = cases
    .map((each, index) => ({ ...each, difference: differences[index] }))
    .filter(({ reading, difference }) => reading.canRead !== (difference === null))
  t.strictSame(wrong.slice(0, 3), [], `${wrong.length} of ${cases.length} answers are wrong`)
  const safe = differences.filter((each) => each === null).length
  t.ok(safe > cases.length / 5 && safe < cases.length * 0.9, `${safe} readings are safe`)
}

const seeded = <T>(count: number, generate: (random: Random) => T): T[] =>
  Array.from({ length: count }, (_, seed) => generate(seededRandom(seed)))

t.test('Protobuf, as protoc and its Python runtime read it', async (t) => {
  const python = process.env.SAMSA_TEST_PROTOC ?? 'python3'
  const command = [python, '-B', join(FOLDER, 'read_protobuf.py')]
  await compareAnswers(t, 'PROTOBUF', seeded(ciOrSoak(150, 1000), protobufPair), command)
})

t.test("Avro, as Apache Avro's Java library reads it", async (t) => {
  const libraries = join(process.env.SAMSA_TEST_AVRO ?? '', '*')
  const pairs = seeded(ciOrSoak(600, 4000), (random) => new AvroChanges(random).pair())
  await compareAnswers(t, 'AVRO', pairs, ['java', '-cp', libraries, join(FOLDER, 'ReadAvro.java')])
})
