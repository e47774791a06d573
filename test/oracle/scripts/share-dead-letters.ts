import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { batchSize, CompressionType } from '../../../src/protocol/records/batch.ts'
import { recordsOf } from '../../../src/protocol/records/record.ts'
import {
  awaitTopic,
  batchOf,
  createTopic,
  produceTo,
  WITHOUT_RETENTION,
} from '../../support/requests/fixtures.ts'
import type { Body, Session } from '../../support/requests/session.ts'
import type { Script } from '../support/script.ts'
import {
  AckType,
  configureGroup,
  createShareTopic,
  FEW_COORDINATORS,
  initializeShareState,
  prepareShares,
  REDELIVERY_WAIT,
  ShareSessionMember,
} from '../support/share-requests.ts'

const { ACCEPT, RELEASE, REJECT } = AckType
const TOPIC = 'errors.deadletterqueue.topic.name'
const COPY = { 'errors.deadletterqueue.copy.record.enable': 'true' }
const ENABLED = { 'errors.deadletterqueue.group.enable': 'true' }
const RECORDS = 4

/** Dead-letter topics of share groups (KIP-1191), before and after the upgrade to `share.version` 2. */
export const shareDeadLetters: Script = {
  name: 'share-dead-letters',
  config: {
    ...WITHOUT_RETENTION,
    ...FEW_COORDINATORS,
    'errors.deadletterqueue.auto.create.topics.enable': 'true',
    'group.share.min.record.lock.duration.ms': '1000',
  },
  async run(t) {
    await prepareShares(t)
    await createTopic(t, 'dlq.early', 1, ENABLED)
    await rejects(t, 'early', { [TOPIC]: 'dlq.early' })
    await upgrade(t)
    await createTopic(t, 'dlq.headers', 2, ENABLED)
    await rejects(t, 'headers', { [TOPIC]: 'dlq.headers' })
    await rejects(t, 'created', { [TOPIC]: 'dlq.created', ...COPY })
    await createTopic(t, 'dlq.disabled')
    await rejects(t, 'disabled', { [TOPIC]: 'dlq.disabled' })
    await createTopic(t, 'no-prefix', 1, ENABLED)
    await rejects(t, 'prefix', { [TOPIC]: 'no-prefix' })
    await deliveryLimit(t)
  },
}

async function upgrade(t: Session): Promise<void> {
  const featureUpdates = [{ feature: 'share.version', maxVersionLevel: 2, upgradeType: 1 }]
  await t.request('upgrade', ApiKey.UpdateFeatures, 2, { featureUpdates, timeoutMs: 10_000 })
  const isUpgraded = ({ name, maxVersionLevel }: Body) =>
    name === 'share.version' && maxVersionLevel === 2
  const software = { clientSoftwareName: 'oracle', clientSoftwareVersion: '1.0' }
  await t.requestUnrecorded(ApiKey.ApiVersions, 4, software, {
    until: ({ finalizedFeatures }) => finalizedFeatures.some(isUpgraded),
  })
}

/** Returns a member that holds the records of partition 1 of the group's own topic. */
async function acquireRecords(t: Session, groupId: string, configs: Record<string, string>) {
  await configureGroup(t, groupId, configs)
  const topicId = await createShareTopic(t, groupId, 2)
  await initializeShareState(t, groupId, topicId, 2)
  await produceTo(t, groupId, batchOf(['a', 'b']), 1)
  await produceTo(t, groupId, batchOf(['c', 'd'], { compression: CompressionType.GZIP }), 1)
  const member = new ShareSessionMember(t, groupId, groupId)
  await member.fetch('fetches', [{ topicId, partition: 1 }])
  const acknowledge = (...acks: number[][]) =>
    member.acknowledge('acknowledges', [{ topicId, partition: 1, acks }])
  return { member, acknowledge, topicId }
}

async function rejects(
  t: Session,
  groupId: string,
  configs: Record<string, string>,
): Promise<void> {
  const { acknowledge, topicId } = await acquireRecords(t, groupId, configs)
  await acknowledge([0, 0, ACCEPT], [1, 2, REJECT], [3, 3, ACCEPT])
  await report(t, groupId, topicId, configs[TOPIC]!)
}

/** One record is released on its last delivery, and the lock of another one expires. */
async function deliveryLimit(t: Session): Promise<void> {
  const { member, acknowledge, topicId } = await acquireRecords(t, 'limit', {
    [TOPIC]: 'dlq.limit',
    ...COPY,
    'share.delivery.count.limit': '2',
    'share.record.lock.duration.ms': '2000',
  })
  await acknowledge([0, 0, RELEASE], [1, 3, ACCEPT])
  await member.fetch('fetches again', [], REDELIVERY_WAIT)
  await acknowledge([0, 0, RELEASE])
  await report(t, 'limit', topicId, 'dlq.limit')
  await produceTo(t, 'limit', batchOf(['e']), 1)
  await member.fetch('fetches another')
  await acknowledge([4, 4, RELEASE])
  await member.fetch('fetches it again', [], REDELIVERY_WAIT)
  await report(t, 'limit', topicId, 'dlq.limit', RECORDS + 1)
}

/** Waits until the group has completed its records, and then records the dead letters. */
async function report(
  t: Session,
  groupId: string,
  topicId: string,
  topic: string,
  count = RECORDS,
): Promise<void> {
  const topics = [{ topicId, partitions: [{ partition: 1, leaderEpoch: 0 }] }]
  // Only the sum is fixed: Kafka's start offset depends on the order in which its writes complete.
  const isComplete = ({ results }: Body) => {
    const [state] = results[0].partitions
    return state.startOffset + state.deliveryCompleteCount === count
  }
  const summary = await t.requestUnrecorded(
    ApiKey.ReadShareGroupStateSummary,
    1,
    { groupId, topics },
    { until: isComplete },
  )
  if (!isComplete(summary)) throw new Error(`${groupId} did not complete ${count} records`)
  await awaitTopic(t, topic, 1)
  const partitions = [0, 1].map((partition) => ({
    partition,
    fetchOffset: 0,
    partitionMaxBytes: 10_000,
  }))
  const fetch = { maxWaitMs: 0, minBytes: 0, topics: [{ topic, partitions }] }
  const { responses } = await t.requestUnrecorded(ApiKey.Fetch, 12, fetch)
  // Kafka writes the letters of one acknowledgement in any order.
  const body = {
    partitions: responses[0].partitions.map(({ records }: Body) => lettersIn(records).sort()),
  }
  t.record(`${groupId}: dead letters`, { kind: 'response', body, bytes: Buffer.alloc(0) })
}

function lettersIn(batches: Buffer | null): string[] {
  const letters: string[] = []
  for (let at = 0; batches !== null && at < batches.length; at += batchSize(batches, at)) {
    for (const { key, value, headers } of recordsOf(batches, at)) {
      letters.push(
        [key, value, ...headers.map((each) => `${each.key}=${each.value}`)].map(String).join(' '),
      )
    }
  }
  return letters
}
