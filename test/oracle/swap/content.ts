import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { baseTimestamp } from '../../../src/protocol/records/index.ts'
import { contentOfLog, lookUp, readPartition } from '../../support/requests/partition-log.ts'
import type { Body, Session } from '../../support/requests/session.ts'
import {
  COMPACTED,
  CONFIGURED_GROUP,
  CONSUMERS,
  GROUPS,
  MEMBERS,
  STREAMS,
  TOPICS,
  TRANSACTIONS,
} from './names.ts'

const LATEST_TIMESTAMP = -3n
const RESOURCES = [
  ...Object.keys(TOPICS).map((resourceName) => ({ resourceType: 2, resourceName })),
  { resourceType: 4, resourceName: '1' },
  { resourceType: 4, resourceName: '' },
  { resourceType: 32, resourceName: CONFIGURED_GROUP },
]
/** DYNAMIC_TOPIC_CONFIG, DYNAMIC_BROKER_CONFIG, DYNAMIC_DEFAULT_BROKER_CONFIG, GROUP_CONFIG. */
const DYNAMIC_SOURCES = new Set([1, 2, 3, 8])

/** The content of a directory, which every broker that runs on it must report identically. */
export interface Content {
  readonly cluster: object
  readonly logs: Readonly<Record<string, object>>
  readonly groups: object
  readonly configs: object
}

export async function contentOf(session: Session): Promise<Content> {
  return {
    cluster: await cluster(session),
    logs: await logs(session),
    groups: await groups(session),
    configs: await configs(session),
  }
}

async function cluster(session: Session): Promise<object> {
  const { clusterId, topics } = await session.requestUnrecorded(
    ApiKey.Metadata,
    12,
    { topics: null, allowAutoTopicCreation: false },
    { until: (body) => body.topics.length > 0 && body.topics.every(hasNoErrors) },
  )
  const versions = await session.requestUnrecorded(ApiKey.ApiVersions, 3, {
    clientSoftwareName: 'samsa',
    clientSoftwareVersion: '1',
  })
  return {
    clusterId,
    topics: sorted(
      topics.map(
        (topic: Body) =>
          `${topic.name} ${topic.topicId} ${topic.partitions.length} ${topic.isInternal}`,
      ),
    ),
    features: sorted(
      versions.finalizedFeatures.map((each: Body) => `${each.name} ${each.maxVersionLevel}`),
    ),
  }
}

const hasNoErrors = ({ errorCode, partitions }: Body): boolean =>
  errorCode === 0 && partitions.every((each: Body) => each.errorCode === 0)

async function logs(session: Session): Promise<Record<string, object>> {
  const found: Record<string, object> = {}
  for (const [topic, { partitions }] of Object.entries(TOPICS)) {
    // The progress of compaction depends on the broker.
    if (topic === COMPACTED) continue
    for (let partition = 0; partition < partitions; partition++) {
      const log = await readPartition(session, topic, partition)
      const middle = log.batches[log.batches.length >> 1]
      found[`${topic}-${partition}`] = {
        ...contentOfLog(log),
        atTime:
          middle && (await lookUp(session, topic, partition, BigInt(baseTimestamp(middle, 0)))),
        latest: await lookUp(session, topic, partition, LATEST_TIMESTAMP),
      }
      if (topic !== TRANSACTIONS) continue
      const committed = await readPartition(session, topic, partition, 'read_committed')
      found[`${topic}-${partition} committed`] = contentOfLog(committed)
    }
  }
  return found
}

async function groups(session: Session): Promise<object> {
  const offsets: Record<string, unknown> = {}
  for (const requireStable of [false, true]) {
    for (const groupId of GROUPS) {
      offsets[`${groupId}${requireStable ? ' stable' : ''}`] = await committedOffsets(
        session,
        groupId,
        requireStable,
      )
    }
  }
  const listed = await session.requestUnrecorded(
    ApiKey.ListGroups,
    5,
    { statesFilter: [], typesFilter: [] },
    { until: (body) => body.errorCode === 0 },
  )
  const described = await session.requestUnrecorded(ApiKey.DescribeGroups, 5, { groups: [MEMBERS] })
  const consumers = await session.requestUnrecorded(ApiKey.ConsumerGroupDescribe, 1, {
    groupIds: [CONSUMERS],
  })
  const streams = await session.requestUnrecorded(ApiKey.StreamsGroupDescribe, 0, {
    groupIds: [STREAMS],
  })
  return {
    offsets,
    listed: sorted(
      listed.groups.map((each: Body) => `${each.groupId} ${each.groupType} ${each.groupState}`),
    ),
    members: described.groups,
    consumers: consumers.groups,
    streams: streams.groups,
  }
}

/** Returns a group's committed offset, leader epoch, metadata and error for each `TOPIC-PARTITION`. */
export async function committedOffsets(
  session: Session,
  groupId: string,
  requireStable: boolean,
): Promise<Record<string, string>> {
  const { groups } = await session.requestUnrecorded(
    ApiKey.OffsetFetch,
    8,
    { groups: [{ groupId, topics: null }], requireStable },
    { until: (body) => body.groups[0].errorCode === 0 },
  )
  if (groups[0].errorCode !== 0) throw new Error(`offsets of ${groupId}: ${groups[0].errorCode}`)
  const lines = groups[0].topics.flatMap(({ name, partitions }: Body) =>
    partitions.map((each: Body) => [
      `${name}-${each.partitionIndex}`,
      `${each.committedOffset} ${each.committedLeaderEpoch} '${each.metadata}' ${each.errorCode}`,
    ]),
  )
  return Object.fromEntries(lines.sort())
}

async function configs(session: Session): Promise<object> {
  const { results } = await session.requestUnrecorded(ApiKey.DescribeConfigs, 4, {
    resources: RESOURCES.map((resource) => ({ ...resource, configurationKeys: null })),
  })
  return results.map(({ errorCode, resourceName, configs }: Body) => ({
    errorCode,
    resourceName,
    configs: sorted(
      configs
        .filter((each: Body) => DYNAMIC_SOURCES.has(each.configSource))
        .map((each: Body) => `${each.name}=${each.value} ${each.configSource}`),
    ),
  }))
}

const sorted = (lines: string[]): string[] => [...lines].sort()
