import { ApiKey, type ApiName } from '../../../src/protocol/api-keys.ts'
import { NO_TOPIC_ID } from '../../support/requests/fixtures.ts'
import { ADMIN, securedController } from '../../support/requests/secured.ts'
import type { Session } from '../../support/requests/session.ts'
import type { AuthorizationCase, Resources } from '../authorization/case.ts'
import { clusterCases } from '../authorization/cluster-cases.ts'
import { grant } from '../authorization/grants.ts'
import { requestAsEveryUser, usersOf } from '../authorization/matrix.ts'
import { nodeCases } from '../authorization/node-cases.ts'
import { securityCases } from '../authorization/security-cases.ts'
import { topicCases } from '../authorization/topic-cases.ts'
import type { Script } from '../support/script.ts'

/** The APIs that a controller does not serve, or serves differently. */
const EXCLUDED_APIS: ReadonlySet<ApiName> = new Set([
  'Produce',
  'Fetch',
  'ListOffsets',
  'OffsetForLeaderEpoch',
  'DeleteRecords',
  'DescribeProducers',
  'Metadata',
  'DescribeCluster',
  'DescribeTopicPartitions',
  'AlterReplicaLogDirs',
  'DescribeLogDirs',
  'ListConfigResources',
  'DescribeClientQuotas',
  'DescribeUserScramCredentials',
  'DescribeDelegationToken',
] as ApiName[])

/** `endpointType` of DescribeCluster. */
const CONTROLLERS = 2

const CASES: readonly AuthorizationCase[] = [
  ...nodeCases,
  {
    label: 'authorized operations',
    api: 'DescribeCluster',
    version: 2,
    body: { includeClusterAuthorizedOperations: true, endpointType: CONTROLLERS },
  },
  ...[...topicCases, ...clusterCases, ...securityCases].filter(
    ({ api }) => !EXCLUDED_APIS.has(api),
  ),
]
const USERS = usersOf(CASES)

/** Authorization on the controller listener, for other nodes and for admin clients (KIP-919). */
export const controllerAuthorization: Script = {
  name: 'controller-authorization',
  defaultUser: ADMIN,
  isForController: true,
  config: { ...securedController(USERS), 'delegation.token.secret.key': 'a secret' },
  async run(t) {
    const resources = await prepare(t)
    await grant(t, USERS)
    await requestAsEveryUser(t, CASES, resources)
  },
}

async function prepare(t: Session): Promise<Resources> {
  const topics = ['mine', 'other'].map((name) => ({
    name,
    numPartitions: 1,
    replicationFactor: 1,
    assignments: [],
    configs: [],
  }))
  const response = await t.requestUnrecorded(
    ApiKey.CreateTopics,
    7,
    { topics, timeoutMs: 10_000 },
    { until: (body) => body.topics[0].errorCode !== 38 },
  )
  const [mine, other] = ['mine', 'other'].map(
    (name) => response.topics.find((each: { name: string }) => each.name === name).topicId,
  )
  for (const id of [NO_TOPIC_ID, mine, other]) t.registerId(id)
  return { mine, other, created: new Map() }
}
