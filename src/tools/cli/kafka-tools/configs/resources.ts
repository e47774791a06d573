import type { RequestClient } from '../../../../client/node-client.ts'
import { ConfigResourceType } from '../../../../metadata/config/resource.ts'
import { requireTopicName } from '../../../../metadata/topic-name.ts'
import { ErrorCode, requireNone } from '../../../../protocol/errors.ts'
import { textsInHashOrder } from '../../../../protocol/java/hash.ts'
import {
  ListConfigResourcesRequest,
  ListConfigResourcesResponse,
} from '../../../../protocol/schema/list-config-resources.ts'
import {
  alterConfigs,
  byName,
  type ConfigEntry,
  ConfigSource,
  configSourceName,
  describeConfigs,
} from '../../../admin/configs.ts'
import { describeCluster } from '../../../cluster-client/describe-cluster.ts'
import { listAllGroups } from '../groups/list-groups.ts'
import { ToolError } from '../options.ts'
import type { ToolCall } from '../tool.ts'
import type { ConfigChanges, Entity } from './entity.ts'

/** The resource type of each entity type, and the config source of its own overrides. */
const RESOURCES: Readonly<Record<string, readonly [type: ConfigResourceType, source: number]>> = {
  topics: [ConfigResourceType.TOPIC, ConfigSource.DYNAMIC_TOPIC_CONFIG],
  brokers: [ConfigResourceType.BROKER, ConfigSource.DYNAMIC_BROKER_CONFIG],
  'broker-loggers': [ConfigResourceType.BROKER_LOGGER, ConfigSource.DYNAMIC_BROKER_LOGGER_CONFIG],
  'client-metrics': [ConfigResourceType.CLIENT_METRICS, ConfigSource.CLIENT_METRICS_CONFIG],
  groups: [ConfigResourceType.GROUP, ConfigSource.GROUP_CONFIG],
}

/** Prints the configs of topics, brokers, loggers, client metrics subscriptions or groups. */
export async function describeResources(call: ToolCall, { type, name }: Entity): Promise<void> {
  const { print } = call
  const isAll = call.options.has('all')
  const singular = type.slice(0, -1)
  if (type === 'topics' && name !== undefined) requireTopicName(name)
  if (name && !isAll && !(await namesOf(call, type)).includes(name)) {
    print(`The ${singular} '${name}' doesn't exist and doesn't have dynamic config.`)
    return
  }
  const [resourceType, ownSource] = RESOURCES[type]!
  for (const each of name === undefined ? await namesOf(call, type) : [name]) {
    print(
      each === ''
        ? `Default configs for ${type} in the cluster are:`
        : `${isAll ? 'All' : 'Dynamic'} configs for ${singular} ${each} are:`,
    )
    const source = each === '' ? ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG : ownSource
    const entries = await describeConfigs(await clientFor(call, type, each), resourceType, each)
    const shown = entries.filter(({ configSource }) => isAll || configSource === source)
    for (const entry of shown.sort(byName)) print(entryLine(entry))
  }
}

export async function alterResource(
  call: ToolCall,
  type: string,
  resourceName: string,
  { added, removed }: ConfigChanges,
): Promise<void> {
  const changes = [...removed.map((name) => [name, null] as const), ...added]
  const client = await clientFor(call, type, resourceName)
  const result = await alterConfigs(client, RESOURCES[type]![0], resourceName, changes)
  requireNone(result.errorCode, result.errorMessage)
}

/** A broker's own configs and loggers are available only from that broker. */
async function clientFor(call: ToolCall, type: string, name: string): Promise<RequestClient> {
  const isOwn = type.startsWith('broker') && name !== ''
  if (!isOwn || call.options.has('bootstrap-controller')) return call.client()
  return (await call.kafka()).brokers.broker(Number(name))
}

/** Lists the entities of a type. The default of all brokers has an empty name. */
async function namesOf(call: ToolCall, type: string): Promise<readonly string[]> {
  if (call.options.has('bootstrap-controller')) {
    if (!type.startsWith('broker'))
      throw new ToolError(`Listing ${type} requires --bootstrap-server`)
    const cluster = await describeCluster(await call.client(), { isController: true })
    return [...cluster.brokers.map(({ brokerId }) => String(brokerId)), '']
  }
  const { brokers } = await call.kafka()
  if (type.startsWith('broker')) return [...brokers.addresses.map(({ nodeId }) => `${nodeId}`), '']
  if (type === 'topics') return textsInHashOrder((await brokers.topics()).map(({ name }) => name!))
  const { errorCode, configResources } = await brokers.client.send(
    ListConfigResourcesRequest,
    ListConfigResourcesResponse,
    1,
    { resourceTypes: [RESOURCES[type]![0]] },
  )
  const isGroup = type === 'groups'
  if (!isGroup || errorCode !== ErrorCode.CLUSTER_AUTHORIZATION_FAILED) requireNone(errorCode)
  const listed = isGroup ? await listAllGroups(call, brokers) : []
  const groups = textsInHashOrder(listed.map(({ groupId }) => groupId).sort())
  return [...new Set([...groups, ...configResources.map(({ resourceName }) => resourceName)])]
}

function entryLine({ name, value, isSensitive, synonyms }: ConfigEntry): string {
  const others = synonyms.map((each) => `${sourceName(each.source)}:${each.name}=${each.value}`)
  return `  ${name}=${value} sensitive=${isSensitive} synonyms={${others.join(', ')}}`
}

/** The admin client's names differ from the protocol's for groups and client metrics. */
const sourceName = (source: number): string =>
  configSourceName(source).replace(/^(GROUP|CLIENT_METRICS)/, 'DYNAMIC_$1')
