import { finishesWithin } from '../../../env/time/time-limit.ts'
import { withKeySet, withRequiredField } from './keys.ts'
import type { GeneratorOptions, GeneratorSchema, RecordGenerator } from './model.ts'
import { recordBuilder, recordFields } from './record-builder.ts'
import { applyTemplate } from './templates/overlay.ts'
import { templateShape } from './templates/template.ts'
import { compileShape, TRIAL_TIME_MS } from './values/compiler.ts'
import { Sequence } from './values/sequence.ts'
import { NULL, requiredField, type Shape } from './values/shape.ts'

type SchemaReader = (
  schema: GeneratorSchema,
  warn: (warning: string) => void,
  hasTemplate: boolean,
) => Shape

const DEFAULT_TIMEOUT_MS = 20_000

/** Each format is loaded on first use. */
const READERS: Readonly<Record<GeneratorSchema['type'], () => Promise<SchemaReader>>> = {
  AVRO: async () => (await import('./schemas/avro.ts')).avroShape,
  JSON: async () => (await import('./schemas/json-schema.ts')).jsonSchemaShape,
  PROTOBUF: async () => (await import('./schemas/protobuf.ts')).protobufShape,
}

/** Implements `compileGenerator`. */
export async function createGenerator(options: GeneratorOptions): Promise<RecordGenerator> {
  const read = options.schema && (await READERS[options.schema.type]())
  return withTimeLimit(() => compile(options, read), options.timeoutMs)
}

/** Interrupts a compilation that takes too long. @throws TypeError */
export function withTimeLimit<T>(create: () => T, timeoutMs = DEFAULT_TIMEOUT_MS): T {
  let generator: T | undefined
  try {
    finishesWithin(timeoutMs, () => {
      generator = create()
    })
  } catch (error) {
    if (!(error instanceof RangeError)) throw error
    throw new TypeError('cannot generate values: the types are nested too deeply', { cause: error })
  }
  if (generator) return generator
  throw new TypeError(
    `cannot generate values: the patterns or constraints take more than ${timeoutMs} ms`,
  )
}

function compile(options: GeneratorOptions, read: SchemaReader | undefined): RecordGenerator {
  const { schema, randomSeed, fillsOptionalFields } = options
  const warnings = new Set<string>()
  const schemaShape = read?.(
    schema!,
    (warning) => warnings.add(warning),
    options.template !== undefined,
  )
  const generate = compileShape(recordShape(schemaShape, options))
  const start: RecordGenerator['start'] = (topic) => {
    const sequence = new Sequence(randomSeed, fillsOptionalFields ? 0 : undefined)
    const build = recordBuilder(options, schema !== undefined)
    return (nowMs) => {
      sequence.startRecord(Math.floor(nowMs))
      const at = `record ${sequence.index + 1}: the event`
      return { at, topic, record: build(at, generate(sequence)) }
    }
  }
  // The first record shows a wrong key field or placeholder.
  start('')(TRIAL_TIME_MS)
  return { warnings: [...warnings], start }
}

function recordShape(schemaShape: Shape | undefined, options: GeneratorOptions): Shape {
  const template = options.template === undefined ? undefined : templateShape(options.template)
  if (!options.isRecordTemplate) return valueShape(schemaShape, template, options)
  const fields = recordFields(template!, options)
  const given = fields.find(({ name }) => name === 'value')
  const value = valueShape(schemaShape, given?.shape ?? (schemaShape ? undefined : NULL), options)
  const others = fields.filter((field) => field !== given)
  return { kind: 'object', fields: [...others, requiredField('value', value)] }
}

function valueShape(
  schemaShape: Shape | undefined,
  template: Shape | undefined,
  { keyField, keys, timestampField, timestampUnit }: GeneratorOptions,
): Shape {
  let shape =
    schemaShape && template ? applyTemplate(schemaShape, template) : (schemaShape ?? template)
  if (shape === undefined) throw new TypeError('a schema or a template is required')
  if (timestampField !== undefined) shape = withRequiredField(shape, timestampField, timestampUnit)
  if (keyField === undefined) return shape
  return keys === undefined ? withRequiredField(shape, keyField) : withKeySet(shape, keyField, keys)
}
