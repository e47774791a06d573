import {
  COMPRESSION_NAMES,
  type CompressionType,
  type RecordInput,
} from '../../../../protocol/records/index.ts'
import { inputLines } from '../../terminal/input-lines.ts'
import {
  booleanProperty,
  choiceProperty,
  integerProperty,
  propertiesFile,
} from '../client-properties.ts'
import { CONNECTION_OPTIONS, flag, ignored, repeatable, single, ToolError } from '../options.ts'
import type { Tool, ToolCall } from '../tool.ts'
import { LineReader } from './line-reader.ts'
import { type ProducerSettings, TopicProducer } from './producer.ts'

const LINE_READER =
  /^(org\.apache\.kafka\.tools\.|kafka\.tools\.ConsoleProducer\$)LineMessageReader$/
const ROUND_ROBIN = 'org.apache.kafka.clients.producer.RoundRobinPartitioner'
const DEFAULT_PARTITIONER = 'org.apache.kafka.clients.producer.internals.DefaultPartitioner'
/** The options that override a client property. */
const PROPERTY_OPTIONS = {
  'request-required-acks': 'acks',
  'batch-size': 'batch.size',
  'max-block-ms': 'max.block.ms',
}
const PROMPT = Buffer.from('>')

/** `kafka-console-producer.sh`: produces one record per input line. */
export const consoleProducerTool: Tool = {
  options: {
    ...CONNECTION_OPTIONS,
    'bootstrap-server': { ...CONNECTION_OPTIONS['bootstrap-server'], aliases: ['broker-list'] },
    'command-config': { ...CONNECTION_OPTIONS['command-config'], aliases: ['producer.config'] },
    'command-property': repeatable('NAME=VALUE', 'Set a producer property', 'producer-property'),
    topic: single('NAME', 'Topic to produce to'),
    'reader-property': repeatable(
      'NAME=VALUE',
      'Set parse.key, key.separator, parse.headers, headers.delimiter, headers.separator, headers.key.separator, null.marker or ignore.error',
      'property',
    ),
    'reader-config': single('FILE', 'Properties file with reader properties'),
    'line-reader': single('CLASS', "Only Kafka's LineMessageReader is supported"),
    'compression-codec': {
      ...single('CODEC', `${COMPRESSION_NAMES.join(', ')}; gzip without a value (default: none)`),
      isValueOptional: true,
    },
    sync: flag('Send one record at a time, and stop at the first that is rejected'),
    'request-required-acks': single('ACKS', 'all, -1 or 1 (default: all)'),
    'batch-size': single(
      'BYTES',
      'Maximum batch size (default: 16384)',
      'max-partition-memory-bytes',
    ),
    'max-block-ms': single('MS', 'Maximum wait for the brokers and the topic (default: 60000)'),
    timeout: ignored('MS'),
    'request-timeout-ms': ignored('MS'),
    'retry-backoff-ms': ignored('MS'),
    'metadata-expiry-ms': ignored('MS'),
    'message-send-max-retries': ignored('N'),
    'max-memory-bytes': ignored('BYTES'),
    'socket-buffer-size': ignored('BYTES'),
  },
  clientKind: {
    clientId: 'console-producer',
    supported: [
      ...Object.values(PROPERTY_OPTIONS),
      'enable.idempotence',
      'max.request.size',
      'partitioner.class',
      'partitioner.ignore.keys',
    ],
    rejected: ['transactional.id', 'interceptor.classes'],
  },
  async run(call) {
    const { options } = call
    const readerClass = options.value('line-reader')
    if (readerClass !== undefined && !LINE_READER.test(readerClass)) {
      throw new ToolError(`--line-reader ${readerClass} is not supported by samsa`)
    }
    const readerProperties = new Map([
      ...propertiesFile(options, 'reader-config'),
      ['topic', options.required('topic')],
      ...options.pairs('reader-property'),
    ])
    const serialize =
      call.schemaType &&
      (await (
        await import('./schema-serdes.ts')
      ).recordSerializer(call.schemaType, readerProperties, call.warn))
    const reader = new LineReader(readerProperties, call.warn)
    const settings = settingsOf(call, readerProperties.get('topic')!)
    const producer = new TopicProducer(await call.kafka(settings.maxBlockMs), settings)
    if (call.isInteractive()) await call.write(PROMPT)
    for await (const lines of inputLines(call.input())) {
      const records: RecordInput[] = []
      try {
        for (const line of lines) {
          const record = reader.read(line)
          records.push(serialize ? await serialize(record) : record)
          if (options.has('sync')) await producer.send(records.splice(0))
        }
      } finally {
        // As in Kafka, the lines before an invalid one are produced.
        await producer.send(records)
      }
      if (call.isInteractive()) await call.write(PROMPT)
    }
  },
}

function settingsOf(call: ToolCall, topic: string): ProducerSettings {
  const { options } = call
  const properties = new Map(call.properties)
  for (const [option, name] of Object.entries(PROPERTY_OPTIONS)) {
    if (options.has(option)) properties.set(name, options.required(option))
  }
  const acks = choiceProperty(properties, 'acks', ['all', '-1', '1', '0'])
  if (acks === '0') call.warn('acks=0 is treated as acks=1')
  const isAll = acks === 'all' || acks === '-1'
  const isIdempotent = booleanProperty(properties, 'enable.idempotence', isAll)
  if (isIdempotent && !isAll) throw new ToolError('enable.idempotence=true requires acks=all')
  // As in Kafka, the option replaces the compression.type property even if it is absent.
  const codec = new Map([
    ['--compression-codec', (options.value('compression-codec') ?? 'none') || 'gzip'],
  ])
  const compression = choiceProperty(codec, '--compression-codec', COMPRESSION_NAMES)
  return {
    topic,
    acks: isAll ? -1 : 1,
    isIdempotent,
    compression: COMPRESSION_NAMES.indexOf(compression) as CompressionType,
    batchSize: integerProperty(properties, 'batch.size', 16_384),
    maxRequestSize: integerProperty(properties, 'max.request.size', 1024 * 1024),
    maxBlockMs: integerProperty(properties, 'max.block.ms', 60_000),
    partitioner: partitionerOf(properties),
    onRejected: (reason) => {
      const message = `Error when sending message to topic ${topic}: ${reason}`
      if (options.has('sync')) throw new ToolError(message)
      call.printStderr(message)
      call.setExitCode(1)
    },
  }
}

function partitionerOf(properties: ReadonlyMap<string, string>): ProducerSettings['partitioner'] {
  const name = properties.get('partitioner.class')?.trim()
  if (name === ROUND_ROBIN) return 'round-robin'
  if (name && name !== DEFAULT_PARTITIONER) {
    throw new ToolError(`partitioner.class ${name} is not supported by samsa`)
  }
  return booleanProperty(properties, 'partitioner.ignore.keys', false) ? 'ignore-keys' : 'default'
}
