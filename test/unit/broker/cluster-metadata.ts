import { MetadataState } from '../../../src/metadata/metadata-state.ts'
import type { MetadataRecord } from '../../../src/metadata/record.ts'

const TOPIC_ID_START = 'ESIzRFVmd4iZqrvM3e7_'

export const PORT = 9092
export const machineOf = (brokerId: number): string => `broker-${brokerId}`

/** Returns the registration of a broker on its own machine. */
export function registered(
  brokerId: number,
  more: Readonly<Record<string, unknown>> = {},
): MetadataRecord {
  return {
    type: 'RegisterBrokerRecord',
    data: {
      brokerId,
      isMigratingZkBroker: false,
      incarnationId: `${TOPIC_ID_START}AA`,
      brokerEpoch: 100 + brokerId,
      endPoints: [
        { name: 'PLAINTEXT', host: machineOf(brokerId), port: PORT, securityProtocol: 0 },
      ],
      features: [],
      rack: null,
      fenced: false,
      inControlledShutdown: false,
      logDirs: [],
      cordonedLogDirs: null,
      ...more,
    },
  }
}

/** The metadata of a few brokers and the topics that they lead. */
export class ClusterMetadata extends MetadataState {
  constructor(brokerIds: readonly number[]) {
    super('cluster')
    for (const id of brokerIds) this.replay(registered(id))
  }

  /** @param leaders the leader of each partition, or -1 for none */
  addTopic(name: string, leaders: readonly number[]): void {
    const topicId = `${TOPIC_ID_START}${'ABCDEFGH'[this.topicsByName.size]}A`
    this.replay({ type: 'TopicRecord', data: { name, topicId } })
    for (const [partitionId, leader] of leaders.entries()) {
      const replicas = [Math.abs(leader)]
      const data = {
        partitionId,
        topicId,
        replicas,
        isr: replicas,
        removingReplicas: [],
        addingReplicas: [],
        leader,
        leaderRecoveryState: 0,
        leaderEpoch: 0,
        partitionEpoch: 0,
        directories: [],
        eligibleLeaderReplicas: null,
        lastKnownElr: null,
      }
      this.replay({ type: 'PartitionRecord', data })
    }
  }
}
