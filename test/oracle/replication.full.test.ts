// @tools kafka
// @weight 2
// @timeout 600

import { join } from 'node:path'
import { t } from '#tap'
import { BrokerLifecycle } from '../../src/broker/cluster/broker-lifecycle.ts'
import { LATEST_VERSION } from '../../src/client/node-client.ts'
import { SocketTransport } from '../../src/client/socket-transport.ts'
import type { ControllerChannel } from '../../src/controller/channel.ts'
import { MemoryDisk } from '../../src/env/disk/memory-disk.ts'
import { silentLogger } from '../../src/env/logger.ts'
import { systemNetwork } from '../../src/env/net/node-network.ts'
import { randomUuid, systemRandom } from '../../src/env/random.ts'
import { systemClock } from '../../src/env/time/clock.ts'
import { ConfigResourceType } from '../../src/metadata/config/resource.ts'
import { supportedFeatures } from '../../src/metadata/features.ts'
import type { MetadataRecord } from '../../src/metadata/record.ts'
import type { Handler } from '../../src/network/handler.ts'
import { ApiKey } from '../../src/protocol/api-keys.ts'
import { apis } from '../../src/protocol/apis.ts'
import { ErrorCode } from '../../src/protocol/errors.ts'
import {
  CreateTopicsRequest,
  CreateTopicsResponse,
} from '../../src/protocol/schema/create-topics.ts'
import { FetchRequest, FetchResponse } from '../../src/protocol/schema/fetch.ts'
import { MetadataRequest, MetadataResponse } from '../../src/protocol/schema/metadata.ts'
import { ProduceRequest, ProduceResponse } from '../../src/protocol/schema/produce.ts'
import {
  installApacheKafka,
  missingForApacheKafka,
  startApacheKafka,
} from '../support/apache-kafka/apache-kafka.ts'
import { valuesIn } from '../support/broker/fetch-fixture.ts'
import { FEATURES } from '../support/broker/replication/isr-controller.ts'
import { TestBroker } from '../support/broker/replication/test-broker.ts'
import { dispatchers, serverWith } from '../support/network/server-fixture.ts'
import { freePort } from '../support/ports.ts'
import {
  batchOf,
  MEGABYTE,
  managerOptions,
  startManager,
} from '../support/storage/storage-fixture.ts'
import { temporaryDirectory } from '../support/teardown.ts'
import { until } from '../support/until.ts'

const missing = missingForApacheKafka()
const CLUSTER_ID = 'c2Ftc2EtdGVzdC1jbHVzdA'
const [KAFKA, SAMSA] = [1, 2]
const HOST = '127.0.0.1'
const MIN_ISR = { name: 'min.insync.replicas', value: '2' }
/** A metadata offset that makes the controller consider the broker caught up. */
const ALL_METADATA = 1_000_000_000

t.test(
  'samsa and Apache Kafka replicas hold the same records with either as leader',
  { skip: missing && `needs ${missing}`, timeout: 120_000 },
  async (t) => {
    installApacheKafka()
    const [port, controllerPort] = [await freePort(), await freePort()]
    const kafka = await startApacheKafka({
      directory: join(temporaryDirectory(t), 'kafka'),
      port,
      controllerPort,
      heap: '400m',
      properties: { 'replica.fetch.backoff.ms': 100 },
    })
    t.teardown(() => kafka.stop('SIGKILL'))
    const clientOf = (port: number): SocketTransport => {
      const [network, clock, random] = [systemNetwork, systemClock, systemRandom]
      const options = { network, clock, random, clientId: 'test', requestTimeoutMs: 30_000 }
      const client = new SocketTransport(options, { host: HOST, port })
      t.teardown(() => client.close())
      return client
    }
    const client = clientOf(port)
    const controllers = clientOf(controllerPort)
    const controller = {
      request: (api: keyof typeof ApiKey, _version: number, request: object) => {
        const messages = apis.get(ApiKey[api])!
        return controllers.send(messages.request, messages.response, LATEST_VERSION, request)
      },
    } as unknown as ControllerChannel

    // A registered broker that gets its metadata records from the test instead of the metadata log.
    const disk = new MemoryDisk(64 * MEGABYTE)
    const clocks = { logical: systemClock, pacing: systemClock }
    const logs = await startManager(
      managerOptions({ disk, clocks, nodeId: SAMSA, clusterId: CLUSTER_ID }),
    )
    const { server, port: ownPort } = await serverWith(t, [])
    const endpoint = { name: 'PLAINTEXT', host: HOST, port: ownPort, securityProtocol: 0 }
    const lifecycle = new BrokerLifecycle({
      nodeId: SAMSA,
      clusterId: CLUSTER_ID,
      incarnationId: randomUuid(systemRandom),
      listeners: [endpoint],
      features: supportedFeatures,
      rack: null,
      directories: logs.directories.map(({ directoryId }) => directoryId),
      cordonedDirectories: () => [],
      previousEpoch: -1,
      channel: controller,
      clock: systemClock,
      logger: silentLogger,
      heartbeatIntervalMs: 500,
      registrationTimeoutMs: 30_000,
      metadataOffset: () => ALL_METADATA,
    })
    t.teardown(() => lifecycle.close())
    const broker = new TestBroker({
      nodeId: SAMSA,
      brokerEpoch: () => lifecycle.brokerEpoch,
      network: systemNetwork,
      clock: systemClock,
      random: systemRandom,
      disk,
      logs,
      controller,
      addressOf: () => ({ host: HOST, port }),
    })
    t.teardown(() => {
      broker.close()
      return logs.close()
    })
    await lifecycle.register()
    await lifecycle.unfence()
    broker.start()

    const create = async (name: string, brokerIds: number[]): Promise<void> => {
      const assignments = [{ partitionIndex: 0, brokerIds }]
      const topic = {
        name,
        numPartitions: -1,
        replicationFactor: -1,
        assignments,
        configs: [MIN_ISR],
      }
      const request = { topics: [topic], timeoutMs: 20_000, validateOnly: false }
      const response = await client.send(
        CreateTopicsRequest,
        CreateTopicsResponse,
        LATEST_VERSION,
        request,
      )
      t.equal(response.topics[0]!.errorCode, ErrorCode.NONE)
    }
    const partitionOf = (name: string) =>
      until(async () => {
        const request = { topics: [{ name }], allowAutoTopicCreation: false }
        const response = await client.send(
          MetadataRequest,
          MetadataResponse,
          LATEST_VERSION,
          request,
        )
        const { topicId, partitions } = response.topics[0]!
        return partitions[0] && { ...partitions[0], topicId }
      }, `the topic ${name}`)
    /** Replays a topic's metadata records on the samsa broker, and returns the topic id. */
    const replayTopic = async (name: string): Promise<string> => {
      const { topicId, leaderId, leaderEpoch, replicaNodes, isrNodes } = await partitionOf(name)
      const data = {
        partitionId: 0,
        topicId,
        replicas: replicaNodes,
        isr: isrNodes,
        removingReplicas: [],
        addingReplicas: [],
        leader: leaderId,
        leaderRecoveryState: 0,
        leaderEpoch,
        partitionEpoch: 0,
        directories: [],
        eligibleLeaderReplicas: null,
        lastKnownElr: null,
      }
      broker.replay([
        { type: 'TopicRecord', data: { name, topicId } },
        { type: 'PartitionRecord', data },
        {
          type: 'ConfigRecord',
          data: { resourceType: ConfigResourceType.TOPIC, resourceName: name, ...MIN_ISR },
        },
      ])
      return topicId
    }
    broker.replay([...FEATURES, registration(SAMSA, lifecycle.brokerEpoch, ownPort)])

    await t.test('samsa as a follower', async (t) => {
      await create('theirs', [KAFKA, SAMSA])
      const topicId = await replayTopic('theirs')
      const produce = async (...values: string[]): Promise<number> => {
        const partitionData = [{ index: 0, records: batchOf(values) }]
        const topicData = [{ name: 'theirs', topicId, partitionData }]
        const request = { transactionalId: null, acks: -1, timeoutMs: 20_000, topicData }
        const response = await client.send(ProduceRequest, ProduceResponse, LATEST_VERSION, request)
        return response.responses[0]!.partitionResponses[0]!.errorCode
      }
      t.equal(await produce('a', 'b'), ErrorCode.NONE, 'acks=all succeeds with samsa in the ISR')
      t.equal(await produce('c'), ErrorCode.NONE)
      const { log } = broker.replicas.partition('theirs', 0)
      t.equal(log.logEndOffset, 3)
      await until(() => log.highWatermark === 3, 'the high watermark')
    })

    await t.test('samsa as the leader', async (t) => {
      await create('pets', [SAMSA, KAFKA])
      const topicId = await replayTopic('pets')
      const { partition } = broker
      await broker.append('d', 'e')
      const isr = async () => (await partitionOf('pets')).isrNodes
      await until(
        async () => (await isr()).length === 1,
        'the follower that cannot fetch to leave the ISR',
      )
      t.equal(
        partition.highWatermark,
        0,
        'the high watermark does not advance below min.insync.replicas',
      )

      // Take Kafka's broker epoch from its first fetch, because this broker does not read the metadata
      // log.
      const withKafkaRegistration = (handler: Handler): Handler => ({
        ...handler,
        handle: (context, request) => {
          const { replicaState } = request as FetchRequest
          const known = broker.metadata.brokers.get(KAFKA)
          if (replicaState && known === undefined) {
            broker.replay([registration(KAFKA, replicaState.replicaEpoch, port)])
          }
          return handler.handle(context, request)
        },
      })
      const handlers = broker.handlers.map((handler) =>
        handler.request.key === ApiKey.Fetch ? withKafkaRegistration(handler) : handler,
      )
      server.enableRequests(dispatchers(handlers))
      await until(
        async () => (await isr()).length === 2,
        'the follower to catch up and rejoin the ISR',
      )
      await until(() => partition.highWatermark === 2, 'the high watermark')
      const read = await until(async () => {
        const wanted = { partition: 0, fetchOffset: 0, partitionMaxBytes: 1000 }
        const topics = [{ topicId, partitions: [wanted] }]
        const request = { maxWaitMs: 0, minBytes: 0, topics, forgottenTopicsData: [] }
        const response = await client.send(FetchRequest, FetchResponse, LATEST_VERSION, request)
        const { records } = response.responses[0]!.partitions[0]!
        return records && records.length > 0 && valuesIn(records)
      }, "Apache Kafka's replica")
      t.strictSame(read, ['d', 'e'])
    })
  },
)

function registration(brokerId: number, brokerEpoch: number, port: number): MetadataRecord {
  return {
    type: 'RegisterBrokerRecord',
    data: {
      brokerId,
      isMigratingZkBroker: false,
      incarnationId: randomUuid(systemRandom),
      brokerEpoch,
      endPoints: [{ name: 'PLAINTEXT', host: HOST, port, securityProtocol: 0 }],
      features: [],
      rack: null,
      fenced: false,
      inControlledShutdown: false,
      logDirs: [],
      cordonedLogDirs: null,
    },
  }
}
