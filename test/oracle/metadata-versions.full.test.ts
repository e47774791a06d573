// @tools latest-kafka
// @weight 2
// @timeout 600

import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { type Test, t } from '#tap'
import { ApiKey } from '../../src/protocol/api-keys.ts'
import {
  CLUSTER_ID,
  installApacheKafka,
  missingForApacheKafka,
  runTool,
  startApacheKafka,
} from '../support/apache-kafka/apache-kafka.ts'
import { containing } from '../support/assert-match.ts'
import { freePorts } from '../support/ports.ts'
import { request, Samsa } from '../support/samsa-command.ts'
import { temporaryDirectory } from '../support/teardown.ts'
import { until } from '../support/until.ts'

const missing = missingForApacheKafka()
const [SAMSA, KAFKA] = [1, 2]
const BROKER = 4
const TOPIC = 2
/** Each `metadata.version` since Kafka 3.3 that added records or fields, and one that did not. */
const LEVELS = [7, 8, 11, 13, 14, 15, 17, 20, 23, 30, 33]
const WITH_SCRAM = 11

type Body = Record<string, unknown>

/** Changes topics, configs, quotas, ACLs and SCRAM users at one `metadata.version`. */
async function change(port: number, level: number): Promise<void> {
  const name = `at-${level}`
  const responses = [
    await request(port, ApiKey.CreateTopics, 7, {
      topics: [
        {
          name,
          numPartitions: -1,
          replicationFactor: -1,
          assignments: [{ partitionIndex: 0, brokerIds: [SAMSA, KAFKA] }],
          configs: [{ name: 'retention.ms', value: `${level}000000` }],
        },
      ],
      timeoutMs: 30_000,
    }),
    await request(port, ApiKey.CreatePartitions, 3, {
      topics: [{ name, count: 2, assignments: [{ brokerIds: [KAFKA, SAMSA] }] }],
      timeoutMs: 30_000,
    }),
    await request(port, ApiKey.IncrementalAlterConfigs, 1, {
      resources: [
        {
          resourceType: BROKER,
          resourceName: '',
          configs: [{ name: 'message.max.bytes', configOperation: 0, value: `${level}00000` }],
        },
      ],
    }),
    await request(port, ApiKey.AlterClientQuotas, 1, {
      entries: [
        {
          entity: [{ entityType: 'user', entityName: name }],
          ops: [{ key: 'producer_byte_rate', value: level * 1000, remove: false }],
        },
      ],
    }),
    await request(port, ApiKey.CreateAcls, 3, {
      creations: [
        {
          resourceType: TOPIC,
          resourceName: name,
          resourcePatternType: 3,
          principal: 'User:reader',
          host: '*',
          operation: 3,
          permissionType: 3,
        },
      ],
    }),
  ]
  if (level >= WITH_SCRAM) {
    const credential = { name, mechanism: 1, iterations: 4096 }
    const [salt, saltedPassword] = [Buffer.from('salt'), Buffer.alloc(32, level)]
    const upsertions = [{ ...credential, salt, saltedPassword }]
    responses.push(
      await request(port, ApiKey.AlterUserScramCredentials, 0, { deletions: [], upsertions }),
    )
  }
  const errors = JSON.stringify(responses).match(/"errorCode":[^0][^}]*/g)
  if (errors) throw new Error(`${name}: ${errors}`)
}

async function upgrade(port: number, level: number): Promise<void> {
  const featureUpdates = [{ feature: 'metadata.version', maxVersionLevel: level }]
  const response = await request(port, ApiKey.UpdateFeatures, 2, {
    featureUpdates,
    timeoutMs: 30_000,
  })
  if (response.errorCode !== 0) throw new Error(`${response.errorMessage}`)
}

/** Returns a broker's view of the metadata that {@link change} modifies. */
async function describeMetadata(port: number): Promise<Body> {
  const { topics } = await request(port, ApiKey.Metadata, 12, { topics: null })
  const names = (topics as Body[]).map(({ name }) => `${name}`).sort()
  const { results } = await request(port, ApiKey.DescribeConfigs, 4, {
    resources: [
      ...names.map((resourceName) => ({ resourceType: TOPIC, resourceName })),
      { resourceType: BROKER, resourceName: '' },
    ].map((resource) => ({
      ...resource,
      configurationKeys: ['retention.ms', 'message.max.bytes'],
    })),
  })
  const quotas = await request(port, ApiKey.DescribeClientQuotas, 1, {
    components: [],
    strict: false,
  })
  const acls = await request(port, ApiKey.DescribeAcls, 3, {
    resourceTypeFilter: 1,
    patternTypeFilter: 1,
    operation: 1,
    permissionType: 1,
  })
  return {
    topics: (topics as Body[])
      .map(({ topicId, name, partitions }) => ({
        topicId,
        name,
        partitions: (partitions as Body[])
          .map(({ partitionIndex, replicaNodes }) => ({ partitionIndex, replicaNodes }))
          .sort((a, b) => Number(a.partitionIndex) - Number(b.partitionIndex)),
      }))
      .sort((a, b) => `${a.name}`.localeCompare(`${b.name}`)),
    configs: (results as Body[]).map(({ resourceName, configs }) => [
      resourceName,
      (configs as Body[]).map(({ name, value }) => `${name}=${value}`).sort(),
    ]),
    quotas: (quotas.entries as Body[]).map((entry) => JSON.stringify(entry)).sort(),
    acls: (acls.resources as Body[]).map((resource) => JSON.stringify(resource)).sort(),
    users: (
      (await request(port, ApiKey.DescribeUserScramCredentials, 0, { users: null }))
        .results as Body[]
    )
      .map(({ user, credentialInfos }) => JSON.stringify([user, credentialInfos]))
      .sort(),
  }
}

async function isInSync(port: number): Promise<boolean> {
  const { topics } = await request(port, ApiKey.Metadata, 12, { topics: null })
  const partitions = (topics as Body[]).flatMap(({ partitions }) => partitions as Body[])
  return partitions.every(({ isrNodes }) => (isrNodes as number[]).length === 2)
}

t.test(
  'a directory of Kafka 3.3 is served and upgraded level by level; Apache Kafka reads all of it',
  { skip: missing && `needs ${missing}`, timeout: 400_000 },
  async (t: Test) => {
    installApacheKafka()
    const directory = temporaryDirectory(t)
    const [port, controllerPort, otherPort] = (await freePorts(3)) as [number, number, number]
    const data = join(directory, 'data')
    const common = {
      'controller.quorum.voters': `${SAMSA}@127.0.0.1:${controllerPort}`,
      'controller.listener.names': 'CONTROLLER',
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': 'User:ANONYMOUS',
      'metadata.log.max.record.bytes.between.snapshots': '3000',
    }
    const properties = {
      ...common,
      'process.roles': 'broker,controller',
      'node.id': `${SAMSA}`,
      listeners: `PLAINTEXT://127.0.0.1:${port},CONTROLLER://127.0.0.1:${controllerPort}`,
      'log.dirs': data,
    }
    mkdirSync(data)
    const file = join(directory, 'server.properties')
    const lines = Object.entries(properties).map(([name, value]) => `${name}=${value}\n`)
    writeFileSync(file, lines.join(''))
    const format = ['format', '-t', CLUSTER_ID, '-c', file, '--release-version', '3.3-IV3']
    const formatted = await runTool('storage', format)
    t.equal(formatted.code, 0, formatted.stderr)

    const samsa = new Samsa(t, directory, ['start', '--config', file])
    await samsa.ready(60_000)
    const kafka = await startApacheKafka({
      directory: join(directory, 'kafka'),
      port: otherPort,
      heap: '400m',
      properties: {
        ...common,
        'process.roles': 'broker',
        'node.id': `${KAFKA}`,
        listeners: `PLAINTEXT://127.0.0.1:${otherPort}`,
      },
    })
    t.teardown(() => kafka.stop('SIGKILL'))
    for (const level of LEVELS) {
      if (level > LEVELS[0]!) await upgrade(port, level)
      await change(port, level)
      await until(() => isInSync(port), `both replicas to be in sync at level ${level}`, 60_000)
      const metadata = JSON.stringify(await describeMetadata(port))
      const isPropagated = async () =>
        JSON.stringify(await describeMetadata(otherPort)) === metadata
      await until(isPropagated, `Apache Kafka to report samsa's metadata at level ${level}`, 60_000)
      t.match(metadata, containing(`at-${level}`))
    }
    const metadata = await describeMetadata(port)
    await kafka.stop()
    await samsa.kill('SIGTERM')

    const successor = await startApacheKafka({
      directory,
      port,
      controllerPort,
      heap: '400m',
      properties,
    })
    t.teardown(() => successor.stop('SIGKILL'))
    t.strictSame(await describeMetadata(port), metadata)
  },
)
