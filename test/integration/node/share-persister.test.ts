import { t } from '#tap'
import { ShareCoordinators } from '../../../src/broker/share/share-coordinators.ts'
import { LATEST_VERSION } from '../../../src/client/node-client.ts'
import { SocketTransport } from '../../../src/client/socket-transport.ts'
import { silentLogger } from '../../../src/env/logger.ts'
import { systemNetwork } from '../../../src/env/net/node-network.ts'
import { systemRandom } from '../../../src/env/random.ts'
import { systemClock } from '../../../src/env/time/clock.ts'
import { ErrorCode } from '../../../src/protocol/errors.ts'
import { MetadataRequest, MetadataResponse } from '../../../src/protocol/schema/metadata.ts'
import { assertMatch } from '../../support/assert-match.ts'
import { bootstrapFor } from '../../support/bootstrap.ts'

/** Creates the persister of a second broker, whose share coordinator is at `bootstrap`. */
async function remotePersister(bootstrap: string) {
  const [host, port] = bootstrap.split(':') as [string, string]
  const client = new SocketTransport(
    {
      network: systemNetwork,
      clock: systemClock,
      random: systemRandom,
      clientId: 'broker-2',
      requestTimeoutMs: 10_000,
    },
    { host, port: Number(port) },
  )
  const names = ['pets', '__share_group_state']
  const { topics } = await client.send(MetadataRequest, MetadataResponse, LATEST_VERSION, {
    topics: names.map((name) => ({ name })),
    allowAutoTopicCreation: true,
  })
  const [pets, states] = names.map((each) => topics.find(({ name }) => name === each)!)
  const partitions = new Map(states!.partitions.map((each) => [each.partitionIndex, { leader: 1 }]))
  const persister = new ShareCoordinators({
    nodeId: 2,
    metadata: {
      topicsByName: new Map([['__share_group_state', { partitions }]]),
      topicsById: new Map([[pets!.topicId, {}]]),
      brokers: new Map([[1, { fenced: false }]]),
    } as never,
    own: { partitionFor: () => 0 } as never,
    brokers: { to: () => client },
    createTopic: () => Promise.reject(new Error('the topic already exists')),
    clock: systemClock,
    logger: silentLogger,
  })
  const close = (): void => {
    persister.close()
    client.close()
  }
  return { persister, topicId: pets!.topicId, close }
}

t.test('share group state is persisted by its coordinating broker', async (t) => {
  const config = { 'share.coordinator.state.topic.num.partitions': '1' }
  const { persister, topicId, close } = await remotePersister(await bootstrapFor(t, config))
  t.teardown(close)
  const pets = { topicId, partition: 0 }
  const { NONE, FENCED_LEADER_EPOCH } = ErrorCode
  const initialized = await persister.initialize('g', [{ ...pets, stateEpoch: 1, startOffset: 5 }])
  assertMatch(t, initialized, [{ ...pets, errorCode: NONE }])
  const read = await persister.read('g', [{ ...pets, leaderEpoch: 3 }])
  assertMatch(t, read, [
    { ...pets, errorCode: NONE, stateEpoch: 1, startOffset: 5, stateBatches: [] },
  ])
  const stateBatches = [{ firstOffset: 6, lastOffset: 8, deliveryState: 2, deliveryCount: 1 }]
  const change = { ...pets, stateEpoch: 1, startOffset: 5, deliveryCompleteCount: 3, stateBatches }
  const [stale, written] = await Promise.all([
    persister.write('g', [{ ...change, leaderEpoch: 2 }]),
    persister.write('g', [{ ...change, leaderEpoch: 3 }]),
  ])
  assertMatch(t, [stale, written], [[{ errorCode: FENCED_LEADER_EPOCH }], [{ errorCode: NONE }]])
  assertMatch(t, await persister.read('g', [{ ...pets, leaderEpoch: 3 }]), [{ stateBatches }])
  assertMatch(t, await persister.readSummary('g', [pets]), [
    { errorCode: NONE, leaderEpoch: 3, startOffset: 5, deliveryCompleteCount: 3 },
  ])
  assertMatch(t, await persister.delete('g', [pets]), [{ errorCode: NONE }])
  assertMatch(t, await persister.readSummary('g', [pets]), [{ errorCode: NONE, startOffset: -1 }])
})
