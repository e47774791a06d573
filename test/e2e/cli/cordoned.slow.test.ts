import { join } from 'node:path'
import { t } from '#tap'
import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { type ErrorCode, errorName } from '../../../src/protocol/errors.ts'
import { freePort } from '../../support/ports.ts'
import { request, Samsa } from '../../support/samsa-command.ts'
import { temporaryDirectory } from '../../support/teardown.ts'
import { until } from '../../support/until.ts'

const CORDONED = 'cordoned.log.dirs'
const BROKER = 4

// The expected responses are those of Apache Kafka 4.4.0.
t.test('cordoned log directories receive no new partitions', async (t) => {
  const directory = temporaryDirectory(t)
  const [a, b] = ['a', 'b'].map((name) => join(directory, name)) as [string, string]
  const controllerPort = await freePort()
  const broker = new Samsa(t, directory, [
    '--port',
    '0',
    '--controller-port',
    `${controllerPort}`,
    '--set',
    `log.dirs=${a},${b}`,
  ])
  const { port } = await broker.ready()

  const cordon = async (value: string, resourceName = '1', to = port) => {
    const configs = [{ name: CORDONED, configOperation: 0, value }]
    const resources = [{ resourceType: BROKER, resourceName, configs }]
    const body = { resources, validateOnly: false }
    const { responses } = await request(to, ApiKey.IncrementalAlterConfigs, 1, body)
    const [response] = responses as [{ errorCode: ErrorCode; errorMessage: string | null }]
    return response.errorMessage ?? errorName(response.errorCode)
  }
  const described = async () => {
    const { results } = await request(port, ApiKey.DescribeLogDirs, 5, { topics: null })
    return results as { logDir: string; isCordoned: boolean; topics: { name: string }[] }[]
  }
  const waitForCordoned = (...paths: string[]) =>
    until(async () => {
      const cordoned = (await described()).filter(({ isCordoned }) => isCordoned)
      return `${cordoned.map(({ logDir }) => logDir)}` === `${paths}`
    }, `${paths} to be cordoned`)
  const create = async (name: string, assignments: object[] = []) => {
    const counts = assignments.length > 0 ? -1 : 1
    const topic = { name, numPartitions: counts, replicationFactor: counts, configs: [] }
    const body = { topics: [{ ...topic, assignments }], timeoutMs: 30_000, validateOnly: false }
    const { topics } = await request(port, ApiKey.CreateTopics, 7, body)
    return errorName((topics as [{ errorCode: ErrorCode }])[0].errorCode)
  }
  const move = async (name: string, path: string) => {
    const dirs = [{ path, topics: [{ name, partitions: [0] }] }]
    const { results } = await request(port, ApiKey.AlterReplicaLogDirs, 2, { dirs })
    const [{ partitions }] = results as [{ partitions: [{ errorCode: ErrorCode }] }]
    return errorName(partitions[0].errorCode)
  }

  t.match(await cordon(`${a},/nowhere`), /must be present in log\.dirs .*: \/nowhere$/)
  t.match(await cordon(`*,${a}`), /When cordoned\.log\.dirs is set to \*/)
  t.match(await cordon('*', ''), /^Cannot update these configs at default cluster level/)
  t.match(await cordon(a, '1', controllerPort), /can only become a subset/)
  t.equal(await cordon(`${a},${b}`), 'NONE')
  t.equal(await cordon(a, '1', controllerPort), 'NONE')
  await waitForCordoned(a)
  t.equal(await create('second'), 'NONE')
  t.equal(await move('second', a), 'INVALID_REPLICA_ASSIGNMENT')
  const [, there] = await described()
  t.strictSame(
    there!.topics.map(({ name }) => name),
    ['second'],
  )

  t.equal(await cordon('*'), 'NONE')
  await waitForCordoned(a, b)
  t.equal(await create('third'), 'INVALID_REPLICATION_FACTOR')
  t.equal(
    await create('assigned', [{ partitionIndex: 0, brokerIds: [1] }]),
    'INVALID_REPLICA_ASSIGNMENT',
  )
  t.equal(await cordon(''), 'NONE')
  await waitForCordoned()
  t.equal(await create('third'), 'NONE')
})
