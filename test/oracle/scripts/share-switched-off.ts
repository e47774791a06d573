import { ApiKey, type ApiName } from '../../../src/protocol/api-keys.ts'
import { createTopic, prepareGroups } from '../../support/requests/fixtures.ts'
import type { Session } from '../../support/requests/session.ts'
import { type Script, versionsOf } from '../support/script.ts'

const SAFE_DOWNGRADE = 2
const UNSUPPORTED_VERSION = 35
const groupId = 'group'
const topicName = 'topic'

/** Share group requests to a cluster whose `share.version` is 0. */
export const shareSwitchedOff: Script = {
  name: 'share-switched-off',
  async run(t) {
    await prepareGroups(t)
    const topicId = await createTopic(t, topicName)
    await switchOff(t)
    const member = { groupId, memberId: 'a' }
    await request(t, 'ShareGroupHeartbeat', {
      ...member,
      memberEpoch: 0,
      subscribedTopicNames: [topicName],
    })
    await request(t, 'ShareGroupDescribe', { groupIds: [groupId, ''] })
    const groups = [
      { groupId, topics: null },
      { groupId, topics: [{ topicName, partitions: [0] }] },
    ]
    await request(t, 'DescribeShareGroupOffsets', { groups })
    const partitions = [{ partitionIndex: 0, startOffset: 0 }]
    await request(t, 'AlterShareGroupOffsets', { groupId, topics: [{ topicName, partitions }] })
    await request(t, 'DeleteShareGroupOffsets', { groupId, topics: [{ topicName }] })
    const topics = [{ topicId, partitions: [{ partitionIndex: 0, acknowledgementBatches: [] }] }]
    const session = { ...member, shareSessionEpoch: 0, topics }
    const limits = { maxWaitMs: 0, minBytes: 0, maxBytes: 1, maxRecords: 1, batchSize: 1 }
    await request(t, 'ShareFetch', { ...session, ...limits, forgottenTopicsData: [] })
    await request(t, 'ShareAcknowledge', session)
  },
}

async function request(t: Session, api: ApiName, body: object): Promise<void> {
  for (const version of versionsOf(ApiKey[api])) {
    await t.request('share groups disabled [UNSUPPORTED_VERSION]', ApiKey[api], version, body, {
      unordered: true,
    })
  }
}

async function switchOff(t: Session): Promise<void> {
  const feature = 'share.version'
  const featureUpdates = [{ feature, maxVersionLevel: 0, upgradeType: SAFE_DOWNGRADE }]
  const body = { timeoutMs: 10_000, featureUpdates, validateOnly: false }
  await t.request('disable share groups', ApiKey.UpdateFeatures, 2, body)
  const isOff = ({ groups }: { groups?: { errorCode: number }[] }) =>
    groups?.[0]?.errorCode === UNSUPPORTED_VERSION
  await t.requestUnrecorded(ApiKey.ShareGroupDescribe, 1, { groupIds: [groupId] }, { until: isOff })
}
