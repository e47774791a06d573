import { ConfigResourceType } from '../../../../metadata/config/resource.ts'
import { ErrorCode, KafkaError } from '../../../../protocol/errors.ts'
import { configTexts } from '../../../admin/config-texts.ts'
import { withHeapLimit } from '../../../admin/inspect/topic-records.ts'
import {
  DEFAULT_MAX_RECORDS,
  Done,
  NewTopic,
  Produced,
  partitionModel,
  recordModel,
  Topic,
  Topics,
  topicSummary,
} from '../../../admin/models.ts'
import type { RecordView, TopicView } from '../../../admin/views.ts'
import { withBadRequestErrors } from '../../../http/http-error.ts'
import { type Route, route } from '../../../http/route.ts'
import { either, integer, oneOf, text } from '../../../http/schema.ts'
import { parseWithRecords } from '../../../record-io/values/exact-records.ts'
import type { RecordSeed } from '../../../record-io/values/record-seed.ts'
import { withNumericTimes } from '../../api/query-times.ts'
import { nearestOf } from '../../checks/summaries.ts'
import type { ControlContext } from '../context.ts'
import { decode, MAX_RECORDS, NewRecords, RecordPage } from '../models.ts'
import { stringifyRecords } from '../records-json.ts'

const time = (description: string) =>
  either(
    text(),
    integer(),
    `${description} An ISO 8601 date, or milliseconds since the Unix epoch.`,
  )

export const recordQuery = {
  partition: integer('Only this partition.', 0),
  from: integer('The start offset.', 0),
  fromTime: time(
    'Start each partition at its first record at or after this time. Without untilTime, later records with older timestamps are included.',
  ),
  untilTime: time('Only records whose timestamps are before this time, and not before fromTime.'),
  max: integer(
    `Maximum number of records per partition (default: ${DEFAULT_MAX_RECORDS}).`,
    1,
    MAX_RECORDS,
  ),
  isolation: oneOf(
    ['read_uncommitted', 'read_committed'],
    'read_committed (the default) omits records of open and aborted transactions.',
  ),
  decode,
} as const

export const topicRoutes = (): readonly Route<ControlContext>[] => [
  route({
    method: 'GET',
    path: '/topics',
    operationId: 'listTopics',
    summary: 'List non-internal topics',
    responseSchema: Topics,
    handle: ({ context: { broker } }) => ({
      topics: broker.topics().map((name) => topicSummary(name, broker.topic(name).partitions())),
    }),
  }),
  route({
    method: 'POST',
    path: '/topics',
    operationId: 'createTopic',
    summary: 'Create a topic',
    body: NewTopic,
    responseSchema: Topic,
    handle: async ({ context, body: { name, partitions, configs } }) => {
      await context.admin.createTopics([{ name, partitions, configs: configTexts(configs) }])
      return topicOf(context, name)
    },
  }),
  route({
    method: 'GET',
    path: '/topics/{name}',
    operationId: 'getTopic',
    summary: 'Describe a topic, its partitions and its configs',
    responseSchema: Topic,
    handle: ({ context, params }) => topicOf(context, params.name!),
  }),
  route({
    method: 'DELETE',
    path: '/topics/{name}',
    operationId: 'deleteTopic',
    summary: 'Delete a topic',
    responseSchema: Done,
    handle: async ({ context, params }) => {
      existing(context, params.name!)
      await context.admin.deleteTopics([params.name!])
      return { done: true }
    },
  }),
  route({
    method: 'GET',
    path: '/topics/{name}/records',
    operationId: 'getRecords',
    summary: "List a topic's decoded records, by partition and offset",
    query: recordQuery,
    responseSchema: RecordPage,
    stringify: stringifyRecords,
    handle: async ({ context, params, query: given }) => {
      const topic = existing(context, params.name!)
      const query = await withBadRequestErrors(() => withNumericTimes(given))
      const { max = DEFAULT_MAX_RECORDS } = query
      return pageOf(
        await topic.records(withHeapLimit({ decode: false, ...query, max: max + 1 })),
        max,
      )
    },
  }),
  route({
    method: 'POST',
    path: '/topics/{name}/records',
    operationId: 'produce',
    summary: 'Produce records; a missing topic is auto-created, as for any producer',
    body: NewRecords,
    parseJson: parseWithRecords,
    responseSchema: Produced,
    handle: async ({ context, params, body }) => {
      const records = body.records as readonly RecordSeed[]
      const { keySchema, valueSchema } = body
      const topic = context.broker.topic(params.name!, { keySchema, valueSchema })
      await withBadRequestErrors(() => topic.produceAll(records))
      return { produced: records.length }
    },
  }),
]

/** Returns the first `max` records of each partition, and where the partitions with more continue. */
function pageOf(found: readonly RecordView[], max: number) {
  const isExtra = ({ partition }: RecordView, index: number): boolean =>
    found[index - max]?.partition === partition
  const records = found.filter((each, index) => !isExtra(each, index)).map(recordModel)
  const next = found.filter(isExtra).map(({ partition, offset }) => ({ partition, from: offset }))
  return next.length === 0 ? { records } : { records, next }
}

/** @throws KafkaError UNKNOWN_TOPIC_OR_PARTITION */
function existing({ broker }: ControlContext, name: string): TopicView {
  const topic = broker.topic(name)
  if (topic.exists()) return topic
  const message = `Topic ${name} does not exist${nearestOf(name, broker.topics())}`
  throw new KafkaError(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, message)
}

function topicOf(context: ControlContext, name: string) {
  const topic = existing(context, name)
  const { metadata } = context.running().services
  const configs = Object.fromEntries(metadata.configs(ConfigResourceType.TOPIC, name))
  return { name, configs, partitions: topic.partitions().map(partitionModel) }
}
