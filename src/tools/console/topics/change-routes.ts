import { partitionsOf } from '../../cluster-client/metadata.ts'
import { CLEANUP_SETTINGS, stricterConfigs } from '../../embedded/seed/cleanup-settings.ts'
import { HttpError } from '../../http/http-error.ts'
import { type Route, route } from '../../http/route.ts'
import { flag, integer, list, mapOf, nullable, object, text } from '../../http/schema.ts'
import type { ConsoleContext } from '../context.ts'
import { requireSameTopic } from '../target.ts'
import { topicDetail } from './topic-views.ts'

const topicId = text('The ID of the topic that the user has confirmed.')

export const changeRoutes = (): readonly Route<ConsoleContext>[] => [
  route({
    method: 'POST',
    path: '/topics',
    body: object(
      { name: text() },
      { partitions: integer(), replicas: integer(), configs: mapOf(text()) },
    ),
    handle: async ({ context, body: { name, partitions, replicas, configs = {} } }) => {
      const topic = { name, partitions, replicationFactor: replicas }
      await context.admin.createTopics([{ ...topic, configs: new Map(Object.entries(configs)) }])
      return {}
    },
  }),
  route({
    method: 'DELETE',
    path: '/topics/{topic}',
    query: { topicId },
    handle: async ({ context, params, query }) => {
      await requireSameTopic(context.brokers(), params.topic!, query.topicId)
      await context.admin.deleteTopics([params.topic!])
      return {}
    },
  }),
  route({
    method: 'POST',
    path: '/topics/{topic}/partitions',
    body: object({ count: integer('New total number of partitions.') }),
    query: { topicId },
    handle: async ({ context, params, query, body }) => {
      await requireSameTopic(context.brokers(), params.topic!, query.topicId)
      await context.admin.createPartitions(params.topic!, body.count)
      return {}
    },
  }),
  // Sets topic configs. A null value resets a config to its default.
  route({
    method: 'POST',
    path: '/topics/{topic}/configs',
    body: mapOf(nullable(text())),
    query: { topicId, acceptDataLoss: flag() },
    handle: async ({ context, params, query, body }) => {
      await requireSameTopic(context.brokers(), params.topic!, query.topicId)
      if (!query.acceptDataLoss) await refuseStricterCleanup(context, params.topic!, body)
      const entries = Object.entries(body)
      const set = entries.flatMap(([name, value]) =>
        value === null ? [] : [[name, value] as const],
      )
      const remove = entries.flatMap(([name, value]) => (value === null ? [name] : []))
      await context.admin.setTopicConfigs(params.topic!, new Map(set), remove)
      return {}
    },
  }),
  // Deletes all current records of the partitions.
  route({
    method: 'POST',
    path: '/topics/{topic}/purge',
    body: object({}, { partitions: list(integer(undefined, 0)) }),
    query: { topicId },
    handle: async ({ context, params, query, body }) => {
      await requireSameTopic(context.brokers(), params.topic!, query.topicId)
      const topic = params.topic!
      const partitions = body.partitions ?? (await partitionsOf(context.brokers(), topic))
      await context.admin.purge(topic, partitions)
      return {}
    },
  }),
]

/** @throws HttpError 409 if the changes let the broker delete records that it retains now */
async function refuseStricterCleanup(
  context: ConsoleContext,
  topic: string,
  changes: Readonly<Record<string, string | null>>,
): Promise<void> {
  const { configs, messages, unavailable } = await topicDetail(context.brokers(), topic)
  if (messages + unavailable === 0) return
  const own = configs.filter(({ source }) => source === 'DYNAMIC_TOPIC_CONFIG')
  const before = new Map(own.map(({ name, value }) => [name, value ?? '']))
  const after = new Map(before)
  for (const [name, value] of Object.entries(changes)) {
    if (value === null) after.delete(name)
    else after.set(name, value)
  }
  const [services] = context.local?.services ?? []
  // The defaults of another cluster are unknown, so each change of its clean-up needs a confirmation.
  const stricter = services
    ? stricterConfigs(services, before, after)
    : CLEANUP_SETTINGS.filter((name) => before.get(name) !== after.get(name))
  if (stricter.length === 0) return
  const message = `This change of ${stricter.join(' and ')} can delete records that ${topic} retains now. Restoring the setting does not restore them.`
  throw new HttpError(409, 'DATA_LOSS', message)
}
