import { finishesWithin } from '../../env/time/time-limit.js'
import { EventConverter } from '../read/events.js'
import { withKeySet, withRequiredField } from './keys.js'
import type { GeneratorOptions, GeneratorSchema, RecordGenerator } from './model.js'
import { applyTemplate } from './templates/overlay.js'
import { templateShape } from './templates/template.js'
import { compileShape, TRIAL_TIME_MS } from './values/compiler.js'
import { Sequence } from './values/sequence.js'
import type { Shape } from './values/shape.js'

type SchemaReader = (
  schema: GeneratorSchema,
  warn: (warning: string) => void,
  hasTemplate: boolean,
) => Shape

const DEFAULT_TIMEOUT_MS = 20_000

/** Each format is loaded on first use. */
const READERS: Readonly<Record<GeneratorSchema['type'], () => Promise<SchemaReader>>> = {
  AVRO: async () => (await import('./schemas/avro.js')).avroShape,
  JSON: async () => (await import('./schemas/json-schema.js')).jsonSchemaShape,
  PROTOBUF: async () => (await import('./schemas/protobuf.js')).protobufShape,
}

/** Implements `compileGenerator`. */
export async function createGenerator(options: GeneratorOptions): Promise<RecordGenerator> {
  const read = options.schema && (await READERS[options.schema.type]())
  const timeoutMs = options.timeoutMs ?? DEFAULT_TIMEOUT_MS
  let generator: RecordGenerator | undefined
  try {
    finishesWithin(timeoutMs, () => {
      generator = compile(options, read)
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
    const events = new EventConverter(options)
    return (nowMs) => {
      sequence.startRecord(Math.floor(nowMs))
      const at = `record ${sequence.index + 1}: the event`
      const value = generate(sequence)
      const isText = schema === undefined && typeof value === 'string'
      return {
        at,
        topic,
        record: events.record(at, value, isText ? Buffer.from(value) : undefined),
      }
    }
  }
  // The first record shows a wrong key field or placeholder.
  start('')(TRIAL_TIME_MS)
  return { warnings: [...warnings], start }
}

function recordShape(schemaShape: Shape | undefined, options: GeneratorOptions): Shape {
  const { keyField, keys, timestampField } = options
  const template = options.template === undefined ? undefined : templateShape(options.template)
  let shape =
    schemaShape && template ? applyTemplate(schemaShape, template) : (schemaShape ?? template)
  if (shape === undefined) throw new TypeError('a schema or a template is required')
  if (timestampField !== undefined) shape = withRequiredField(shape, timestampField)
  if (keyField === undefined) return shape
  return keys === undefined ? withRequiredField(shape, keyField) : withKeySet(shape, keyField, keys)
}
