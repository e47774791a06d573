import { ApiKey, type ApiName } from '../../../src/protocol/api-keys.js'
import { NO_TOPIC_ID } from '../../support/requests/fixtures.js'
import { ADMIN, securedController } from '../../support/requests/secured.js'
import type { Session } from '../../support/requests/session.js'
import { clusterQuestions } from '../authorization/cluster-questions.js'
import { grant } from '../authorization/grants.js'
import { askEverybody, askersOf } from '../authorization/matrix.js'
import { nodeQuestions } from '../authorization/node-questions.js'
import type { World } from '../authorization/question.js'
import { securityQuestions } from '../authorization/security-questions.js'
import { topicQuestions } from '../authorization/topic-questions.js'
import type { Script } from '../script.js'

/** What controllers answer differently, or not at all. */
const ELSEWHERE: ReadonlySet<ApiName> = new Set([
  ...['Produce', 'Fetch', 'ListOffsets', 'OffsetForLeaderEpoch', 'DeleteRecords'],
  ...['DescribeProducers', 'Metadata', 'DescribeTopicPartitions', 'AlterReplicaLogDirs'],
  ...['DescribeLogDirs', 'ListConfigResources', 'DescribeClientQuotas'],
  ...['DescribeUserScramCredentials', 'DescribeDelegationToken'],
] as ApiName[])

const QUESTIONS = [
  ...nodeQuestions,
  ...[...topicQuestions, ...clusterQuestions, ...securityQuestions].filter(
    ({ api }) => !ELSEWHERE.has(api),
  ),
]
const USERS = askersOf(QUESTIONS)

/** A controller is asked, by nodes and by those who pass their brokers by (KIP-919). */
export const controllerAuthorization: Script = {
  name: 'controller-authorization',
  defaultUser: ADMIN,
  isForController: true,
  config: securedController(USERS),
  async run(t) {
    const world = await prepare(t)
    await grant(t, USERS)
    await askEverybody(t, QUESTIONS, world)
  },
}

async function prepare(t: Session): Promise<World> {
  const topics = ['mine', 'other'].map((name) => ({
    ...{ name, numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] },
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
  for (const id of [NO_TOPIC_ID, mine, other]) t.introduce(id)
  return { mine, other, created: new Map() }
}
