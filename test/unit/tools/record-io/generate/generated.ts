import {
  compileGenerator,
  type GeneratorOptions,
  type GeneratorSchema,
} from '../../../../../src/tools/record-io/generate/generator.ts'
import { valueJob } from '../../../../../src/tools/schema-registry/decoding/value-job.ts'

export const NOW_MS = Date.UTC(2026, 5, 15, 10, 30)

type Options = Partial<GeneratorOptions>

export async function records(options: Options, count: number) {
  const next = (await compileGenerator({ randomSeed: 1, ...options })).start('t')
  return Array.from({ length: count }, () => next(NOW_MS).record)
}

/** Returns the JSON texts, after the schema's serializer has accepted them without a warning. */
export async function texts(options: Options, count: number): Promise<string[]> {
  const values = (await records(options, count)).map(({ value }) => value!.toString())
  if (options.schema === undefined) return values
  const { problem, warnings } = await valueJob.run({ ...options.schema, values })
  if (problem ?? warnings[0]) throw new Error(`serializer: ${problem ?? warnings[0]!.message}`)
  return values
}

export async function values(options: Options, count: number) {
  return (await texts(options, count)).map((text) => JSON.parse(text))
}

export const schemaOf = (type: GeneratorSchema['type'], schema: unknown): GeneratorSchema => ({
  type,
  source: { schema: typeof schema === 'string' ? schema : JSON.stringify(schema), references: [] },
})

export const avroRecord = (fields: Record<string, unknown>, name = 'Row'): GeneratorSchema =>
  schemaOf('AVRO', {
    type: 'record',
    name,
    fields: Object.entries(fields).map(([name, type]) => ({ name, type })),
  })

export const distinct = <T>(all: readonly T[]): T[] => [...new Set(all)].sort()
