import { systemClock } from '../../../../env/time/clock.ts'
import {
  compileGenerator,
  type GeneratorOptions,
  generatedSource,
  MAX_KEYS,
  MAX_RANDOM_SEED,
  type RecordGenerator,
  type TemplateOptions,
} from '../../../record-io/generate/generator.ts'
import type { RecordSource } from '../../../record-io/read/record-source.ts'
import { checkRowOptions, flagOf, type RowOptions } from '../../../record-io/read/row-options.ts'
import { generatedAtRate } from '../../../record-io/replay/generated-at-rate.ts'
import type { Timing } from '../../../record-io/replay/pacer.ts'
import type { SchemaSerializer } from '../../../record-io/schemas/schema-serializer.ts'
import { withSerializedKeys } from '../../../record-io/schemas/serialized-keys.ts'
import { serializedSource } from '../../../record-io/schemas/serialized-source.ts'
import { previewDecoder, previewOf } from '../../../record-io/write/import-preview.ts'
import { type ImportTopic, RecordImport } from '../../../record-io/write/record-import.ts'
import type { CommandOutput } from '../../context/command.ts'
import { openSchemaStore, type SchemaStore } from '../../context/schema-store.ts'
import { UsageError, withUsageErrors } from '../../parsing/usage.ts'
import { Progress } from '../../terminal/progress.ts'
import { cell } from '../../terminal/table.ts'
import { errorLine } from '../../terminal/terminal.ts'
import { checkSchemaOptions, type ValueSchema, valueSchemaOf } from './generator-input.ts'
import type { GenerateCall } from './options.ts'
import { previewTable } from './preview-table.ts'
import { positiveNumber } from './replay-options.ts'
import {
  checkSubjectOptions,
  commandResolver,
  namesSchema,
  partSerializer,
} from './subject-serializer.ts'
import { checkForTopic, createTopic, type PlannedTopic, planTopic } from './target-topic.ts'
import { readTemplate } from './template-input.ts'
import { writeInput } from './write-input.ts'

const DEFAULT_COUNT = 10
/** The number of records that are checked before the first is written. */
const CHECKED_COUNT = 1000

interface Arguments extends Omit<GeneratorOptions, 'schema' | 'template'> {
  readonly rate: number | undefined
  /** Infinite if only Ctrl-C ends the command. */
  readonly count: number
}

/** A generator whose first records are valid for the topic. */
interface CheckedGenerator extends Arguments {
  readonly topic: string
  readonly generator: RecordGenerator
  readonly schema: ValueSchema | undefined
  readonly keySerializer: SchemaSerializer | undefined
  /** The first records, with schema ids. */
  readonly sample: RecordSource
  readonly input: RecordImport
  readonly target: PlannedTopic
  readonly warnings: readonly string[]
}

/** Runs `samsa generate`. */
export async function generateRecords(call: GenerateCall): Promise<CommandOutput> {
  const args = argumentsOf(call)
  const template = await readTemplate(call)
  const store = await openSchemaStore(call)
  try {
    const checked = await checkGenerator(call, store, args, template)
    for (const warning of checked.warnings) call.printStderr(errorLine(`warning: ${warning}`))
    return await (call.has('dry-run') ? preview(store, checked) : write(call, checked))
  } finally {
    await store.formats.close()
  }
}

/** @throws UsageError */
function argumentsOf(call: GenerateCall): Arguments {
  checkSchemaOptions(call)
  checkSubjectOptions(call)
  if (namesSchema(call, 'key') && !call.isGiven('key-field') && !call.isGiven('record-template')) {
    throw new UsageError('--key-subject requires --key-field or --record-template')
  }
  const fields = {
    keyField: call.value('key-field'),
    timestampField: call.value('timestamp-field'),
    timestampUnit: call.value('timestamp-unit') as RowOptions['timestampUnit'],
  }
  withUsageErrors('invalid option', () => checkRowOptions(fields, (name) => `--${flagOf(name)}`))
  const keys = call.integer('keys', MAX_KEYS)
  if (keys === 0) throw new UsageError('--keys 0: expected a positive integer')
  if (keys && !call.isGiven('key-field')) throw new UsageError('--keys requires --key-field')
  if (call.isGiven('timestamp-unit') && !call.isGiven('timestamp-field')) {
    throw new UsageError('--timestamp-unit requires --timestamp-field')
  }
  const rate = positiveNumber(call, 'rate')
  return {
    ...fields,
    keys,
    rate,
    count: call.integer('num') ?? (rate ? Number.POSITIVE_INFINITY : DEFAULT_COUNT),
    randomSeed: call.integer('random-seed', MAX_RANDOM_SEED) ?? call.random.int(MAX_RANDOM_SEED),
  }
}

/** Compiles the generator and checks its first records, without changing the cluster. */
async function checkGenerator(
  call: GenerateCall,
  store: SchemaStore,
  args: Arguments,
  { template, isRecordTemplate }: TemplateOptions,
): Promise<CheckedGenerator> {
  const topic = call.args[0]!
  const kafka = await call.kafka()
  const resolver = await commandResolver(call, store)
  const schema = await valueSchemaOf(call, store, resolver)
  const serializer = schema?.serializer
  const hasKeys = call.isGiven('key-field') || isRecordTemplate
  const keySerializer = hasKeys ? await partSerializer(resolver, store, 'key') : undefined
  const origins = [schema?.description, template === undefined ? undefined : 'the template']
  const origin = origins.filter((each) => each !== undefined).join(' and ')
  call.printStderr(errorLine(`generating values from ${origin}; random seed: ${args.randomSeed}`))
  const generator = await compileGenerator({
    ...args,
    template,
    isRecordTemplate,
    schema: serializer && {
      type: serializer.schema.schemaType,
      source: serializer.source,
      message: serializer.message,
    },
  })
  const count = Math.min(args.count, CHECKED_COUNT)
  const values = generatedSource(generator, topic, count, () => call.recordTimeMs())
  const sample = serialized(values, serializer, keySerializer, true)
  const input = await RecordImport.read(sample)
  const target = await planTopic(call, topic, input)
  // A schema file has no id yet, so only the broker can apply the topic's validation.
  const validation = schema?.register
    ? undefined
    : { brokers: kafka.brokers, registry: async () => store }
  const warnings = [
    ...generator.warnings,
    ...(await checkForTopic(input, topic, target, call.recordTimeMs(), validation)),
  ]
  return { ...args, topic, generator, schema, keySerializer, sample, input, target, warnings }
}

function serialized(
  source: RecordSource,
  serializer: SchemaSerializer | undefined,
  keySerializer: SchemaSerializer | undefined,
  readsAhead: boolean,
): RecordSource {
  const keyed = keySerializer ? withSerializedKeys(source, keySerializer) : source
  return serializer ? serializedSource(keyed, serializer, { readsAhead }) : keyed
}

async function preview(store: SchemaStore, checked: CheckedGenerator): Promise<CommandOutput> {
  const { topic, schema, sample, count, rate, randomSeed, warnings } = checked
  const records = await previewOf(
    sample,
    previewDecoder(store.formats, [], schema?.serializer, checked.keySerializer),
  )
  const isEndless = !Number.isFinite(count)
  const amount = isEndless ? `${rate} per second` : count
  return {
    json: { generated: 0, count: isEndless ? null : count, records, randomSeed, warnings },
    lines: [
      ...previewTable(records),
      ...(schema?.register ? [`would register ${registration(schema)}`] : []),
      `would generate ${amount} to ${cell(topic)}`,
    ],
  }
}

function registration({ subject, imported = [] }: ValueSchema): string {
  const imports =
    imported.length > 0 ? `, with its imports as ${imported.map(cell).join(', ')}` : ''
  return `the schema as ${cell(subject)}${imports}`
}

async function write(call: GenerateCall, checked: CheckedGenerator): Promise<CommandOutput> {
  const { topic, generator, schema, input, count, rate, randomSeed } = checked
  const nowMs = (): number => call.recordTimeMs()
  const progress = new Progress(systemClock)
  const changes: string[] = []
  try {
    const serializer = (await schema?.register?.()) ?? schema?.serializer
    if (schema?.register) changes.push(`has registered ${registration(schema)}`)
    let target: ImportTopic = checked.target
    if (checked.target.isNew) {
      target = await createTopic(await call.kafka(), topic, target)
      changes.push(`has created topic ${topic}`)
    }
    const timed = (timing: Timing): RecordSource => {
      const values = rate
        ? generatedAtRate(generator, { topic, count, rate, nowMs }, timing)
        : generatedSource(generator, topic, count, nowMs)
      return serialized(values, serializer, checked.keySerializer, !rate)
    }
    const written = input.progress(new Map([[topic, target]]))
    const options = {
      input,
      topic,
      target,
      written,
      count,
      timed,
      isUnpaced: !rate,
      isResumable: false,
    }
    const later = await writeInput(call, progress, { ...options, verb: 'generated' })
    return {
      json: { generated: input.written, randomSeed, warnings: [...checked.warnings, ...later] },
      lines: [`generated ${input.written} to ${cell(topic)}`],
    }
  } catch (error) {
    progress.clear()
    if (changes.length > 0) call.notify(`the command ${changes.join(', and ')}`)
    throw error
  }
}
