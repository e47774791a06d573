import { systemRandom } from '../../../../env/random.ts'
import { systemClock } from '../../../../env/time/clock.ts'
import { KafkaError } from '../../../../protocol/errors.ts'
import { TimestampType, timestampType } from '../../../../protocol/records/index.ts'
import { partitionName } from '../../../../protocol/topic-partition.ts'
import type { Isolation } from '../../../cluster-client/consumer/fetch.ts'
import { damageError, type OnDamage } from '../../../cluster-client/consumer/fetched-records.ts'
import type { Delivery } from '../../../cluster-client/consumer/fetcher.ts'
import type { GroupSettings } from '../../../cluster-client/consumer/group-member.ts'
import {
  type ConsumerSettings,
  TopicConsumer,
} from '../../../cluster-client/consumer/topic-consumer.ts'
import { EARLIEST, LATEST } from '../../../cluster-client/list-offsets.ts'
import {
  booleanProperty,
  choiceProperty,
  integerProperty,
  invalidProperty,
} from '../client-properties.ts'
import { javaDurationMs, javaRegex } from '../java.ts'
import {
  CONNECTION_OPTIONS,
  flag,
  ignored,
  repeatable,
  single,
  ToolError,
  type ToolOptions,
} from '../options.ts'
import type { Tool, ToolCall } from '../tool.ts'
import { createFormatter, type Formatter } from './formatter.ts'

const ISOLATION_LEVELS = ['read_uncommitted', 'read_committed']
const METADATA_MAX_AGE_MS = 3000
const BY_DURATION = 'by_duration:'
/** The number of bytes of records after which the output is written. */
const FLUSH_BYTES = 64 * 1024

/** `kafka-console-consumer.sh` */
export const consoleConsumerTool: Tool = {
  options: {
    ...CONNECTION_OPTIONS,
    'command-config': { ...CONNECTION_OPTIONS['command-config'], aliases: ['consumer.config'] },
    'command-property': repeatable('NAME=VALUE', 'Set a consumer property', 'consumer-property'),
    topic: single('NAME', 'Topic to consume'),
    include: single('REGEX', 'Consume all topics that match', 'whitelist'),
    group: single('ID', 'Join this consumer group and commit offsets'),
    partition: single('N', 'Consume only this partition'),
    offset: single('OFFSET', 'With --partition: a number, earliest or latest (default: latest)'),
    'from-beginning': flag('Start at the earliest record unless the group has an offset'),
    'max-messages': single('N', 'Exit after this number of records'),
    'timeout-ms': single('MS', 'Exit if no record arrives for this time'),
    'isolation-level': single(
      'LEVEL',
      'read_committed or read_uncommitted (default: read_uncommitted)',
    ),
    formatter: single('CLASS', "Kafka's DefaultMessageFormatter or NoOpMessageFormatter"),
    'formatter-property': repeatable(
      'NAME=VALUE',
      'Set print.timestamp, print.partition, print.offset, print.headers, print.key, print.value, key.separator, line.separator, headers.separator, null.literal, key.deserializer, value.deserializer or headers.deserializer',
      'property',
    ),
    'formatter-config': single('FILE', 'Properties file with formatter properties'),
    'key-deserializer': single('CLASS', "One of Kafka's built-in deserializers, for keys"),
    'value-deserializer': single('CLASS', "One of Kafka's built-in deserializers, for values"),
    'skip-message-on-error': flag('Continue after a record that cannot be deserialized'),
    'enable-systest-events': ignored(),
    'new-consumer': ignored(),
  },
  clientKind: {
    clientId: 'console-consumer',
    supported: [
      'group.id',
      'group.instance.id',
      'auto.offset.reset',
      'isolation.level',
      'check.crcs',
      'enable.auto.commit',
      'auto.commit.interval.ms',
      'session.timeout.ms',
      'heartbeat.interval.ms',
      'max.poll.interval.ms',
      'allow.auto.create.topics',
      'exclude.internal.topics',
    ],
    rejected: ['interceptor.classes'],
  },
  async run(call) {
    const settings = settingsOf(call)
    const group = groupSettingsOf(call)
    const timeoutMs = unlessNegative(call.options.integer('timeout-ms', Number.NEGATIVE_INFINITY))
    const printer = new RecordPrinter(call, await createFormatter(call))
    let consumer: TopicConsumer | undefined
    try {
      const { brokers } = await call.kafka(timeoutMs)
      consumer = new TopicConsumer(brokers, { ...settings, group })
      await consume(call, consumer, printer, timeoutMs)
    } catch (error) {
      // Kafka's consumer also exits with 0 after an error from a broker.
      if (!(error instanceof KafkaError)) throw error
      call.printStderr(`Error processing message, terminating consumer process: ${error.message}`)
    } finally {
      await consumer?.close().catch((error) => call.warn(`Offset commit failed: ${error.message}`))
      call.printStderr(`Processed a total of ${printer.count} messages`)
    }
  },
}

const unlessNegative = (value: number | undefined): number | undefined =>
  value !== undefined && value >= 0 ? value : undefined

/** Prints records until the limit, the timeout or a signal. */
async function consume(
  call: ToolCall,
  consumer: TopicConsumer,
  printer: RecordPrinter,
  timeoutMs = Number.POSITIVE_INFINITY,
): Promise<void> {
  let isStopped = false
  let interrupt = (): void => {}
  call.onStopSignal((exitCode) => {
    call.setExitCode(exitCode)
    isStopped = true
    interrupt()
  })
  let deadlineMs = systemClock.monotonicMs() + timeoutMs
  while (!isStopped && !printer.isDone) {
    const timer = systemClock.after(deadlineMs - systemClock.monotonicMs(), () => interrupt())
    const fetched = await new Promise<readonly Delivery[] | undefined>((resolve, reject) => {
      interrupt = () => resolve(undefined)
      consumer.poll().then(resolve, reject)
    }).finally(() => timer.cancel())
    const before = printer.count
    for (const each of fetched ?? []) {
      if (!isStopped && !consumer.isRebalancing) await printer.print(each)
    }
    if (printer.count > before) deadlineMs = systemClock.monotonicMs() + timeoutMs
    else if (!isStopped && (fetched === undefined || systemClock.monotonicMs() >= deadlineMs)) {
      call.printStderr(`TimeoutException: no record arrived within ${timeoutMs} ms`)
      return
    }
  }
}

/** Writes records to stdout. A position advances only after its records have been written. */
class RecordPrinter {
  count = 0
  readonly #max: number
  #isClosed = false
  private readonly call: ToolCall
  private readonly format: Formatter

  constructor(call: ToolCall, format: Formatter) {
    this.call = call
    this.format = format
    this.#max = unlessNegative(call.options.integer('max-messages', -1)) ?? Number.POSITIVE_INFINITY
  }

  get isDone(): boolean {
    return this.#isClosed || this.count >= this.#max
  }

  async print({ position, records }: Delivery): Promise<void> {
    if (this.isDone) return
    const output: Buffer[] = []
    let { offset, leaderEpoch } = position
    let bytes = 0
    const flush = async (): Promise<void> => {
      bytes = 0
      this.#isClosed ||= !(await this.call.write(Buffer.concat(output.splice(0))))
      if (!this.#isClosed) position.moveTo(offset!, leaderEpoch)
    }
    try {
      for (const [batch, at, record] of records) {
        const isAppendTime = timestampType(batch, at) === TimestampType.LOG_APPEND_TIME
        this.count++
        offset = record.offset + 1
        leaderEpoch = records.leaderEpoch
        try {
          // A spread would take longer than the formatting.
          const { timestamp, sequence, key, value, headers } = record
          const { partition } = position
          const shown = {
            partition,
            offset: record.offset,
            timestamp,
            isAppendTime,
            sequence,
            key,
            value,
            headers,
          }
          const decoding = this.format(shown, output)
          if (decoding !== undefined) await decoding
        } catch (error) {
          const message = `${partitionName(position)} at offset ${record.offset}: ${(error as Error).message}`
          if (!this.call.options.has('skip-message-on-error')) throw new ToolError(message)
          this.call.printStderr(`Error processing message, skipping this message: ${message}`)
        }
        bytes += 1 + (record.key?.length ?? 0) + (record.value?.length ?? 0)
        if (bytes >= FLUSH_BYTES) await flush()
        if (this.isDone) return
      }
      offset = records.nextOffset
      leaderEpoch = records.leaderEpoch
    } finally {
      await flush()
    }
  }
}

function settingsOf(call: ToolCall): Omit<ConsumerSettings, 'group'> {
  const { options, warn } = call
  const properties = new Map(call.properties)
  if (options.has('topic') === options.has('include')) {
    throw new ToolError('Exactly one of the following arguments is required: [topic], [include]')
  }
  if (options.has('isolation-level')) {
    properties.set('isolation.level', options.required('isolation-level'))
  }
  const only = partitionOf(options)
  return {
    topics: options.value('topic') ?? javaRegex(options.required('include'), true),
    includesInternalTopics: !booleanProperty(properties, 'exclude.internal.topics', true),
    mayCreateTopic: booleanProperty(properties, 'allow.auto.create.topics', true),
    partition: only?.partition,
    starts:
      only && new Map([[partitionName({ ...only, topic: options.required('topic') }), only.start]]),
    resetTo: resetOf(properties, options.has('from-beginning')),
    isolation: choiceProperty(properties, 'isolation.level', ISOLATION_LEVELS) as Isolation,
    onDamage: damagePolicy(booleanProperty(properties, 'check.crcs', true)),
    retriesForever: true,
    metadataMaxAgeMs: METADATA_MAX_AGE_MS,
    warn,
  }
}

function damagePolicy(checksCrcs: boolean): OnDamage {
  return (damage) => {
    if (damage.kind === 'old format') {
      throw new ToolError(
        `${partitionName(damage)} has records from before Kafka 0.11, which this tool cannot read`,
      )
    }
    if (!checksCrcs) return 'read'
    throw damageError(damage, '. To read it anyway, add --command-property check.crcs=false')
  }
}

function partitionOf(options: ToolOptions): { partition: number; start: bigint } | undefined {
  const partition = options.integer('partition')
  if (partition === undefined) {
    if (!options.has('offset')) return undefined
    throw new ToolError('The partition is required when offset is specified.')
  }
  options.requireWithout('partition', ['include'])
  options.requireWithout('offset', ['from-beginning'])
  const offset = options.value('offset')?.toLowerCase() ?? 'latest'
  if (offset === 'earliest' || options.has('from-beginning')) return { partition, start: EARLIEST }
  if (offset === 'latest') return { partition, start: LATEST }
  if (/^\d+$/.test(offset) && Number.isSafeInteger(Number(offset))) {
    return { partition, start: BigInt(offset) }
  }
  throw new ToolError(`--offset ${offset}: expected a number, earliest or latest`)
}

function resetOf(
  properties: ReadonlyMap<string, string>,
  isFromBeginning: boolean,
): ConsumerSettings['resetTo'] {
  const text =
    properties.get('auto.offset.reset')?.trim() ?? (isFromBeginning ? 'earliest' : 'latest')
  if (text === 'earliest') return () => EARLIEST
  if (isFromBeginning) {
    throw new ToolError(
      `Can't simultaneously specify --from-beginning and 'auto.offset.reset=${text}'`,
    )
  }
  if (text === 'latest') return () => LATEST
  if (text === 'none') return undefined
  if (!text.startsWith(BY_DURATION)) {
    throw invalidProperty(
      'auto.offset.reset',
      text,
      'expected earliest, latest, none or by_duration:PnDTnHnMnS',
    )
  }
  const durationMs = javaDurationMs(text.slice(BY_DURATION.length))
  return () => BigInt(Math.max(0, systemClock.now() - durationMs))
}

/** Without a group ID or commits, the consumer needs no group. */
function groupSettingsOf({ options, properties }: ToolCall): GroupSettings | undefined {
  const ids = new Set(
    [options.value('group'), properties.get('group.id')].flatMap((id) => id?.trim() ?? []),
  )
  if (ids.size > 1) {
    throw new ToolError(
      `The group ids provided in different places do not match: ${[...ids].join(', ')}`,
    )
  }
  if (ids.has('')) throw new ToolError('The group id must not be empty')
  if (options.has('partition')) {
    if (ids.size === 0) return undefined
    throw new ToolError('Options group and partition cannot be specified together.')
  }
  if (ids.size === 0 && !booleanProperty(properties, 'enable.auto.commit', false)) return undefined
  return {
    groupId: [...ids][0] ?? `console-consumer-${systemRandom.int(100_000)}`,
    groupInstanceId: properties.get('group.instance.id')?.trim() ?? null,
    sessionTimeoutMs: integerProperty(properties, 'session.timeout.ms', 45_000),
    rebalanceTimeoutMs: integerProperty(properties, 'max.poll.interval.ms', 300_000),
    heartbeatIntervalMs: integerProperty(properties, 'heartbeat.interval.ms', 3000),
    commitIntervalMs: booleanProperty(properties, 'enable.auto.commit', true)
      ? integerProperty(properties, 'auto.commit.interval.ms', 5000)
      : undefined,
  }
}
