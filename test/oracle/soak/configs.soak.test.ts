// @tools latest-kafka
// @timeout 900

import { type Test, t } from '#tap'
import { silentLogger } from '../../../src/env/logger.ts'
import { missingForApacheKafka } from '../../support/apache-kafka/apache-kafka.ts'
import { startWithKafkaDefaults } from '../../support/kafka-defaults.ts'
import { createTopic } from '../../support/requests/fixtures.ts'
import { Session } from '../../support/requests/session.ts'
import { splitAddress } from '../../support/wire-client.ts'
import {
  type Alteration,
  ConfigClient,
  type Outcome,
  type Resource,
} from '../configs/alteration.ts'
import { DEVIATIONS, deviationOf, isSame } from '../configs/differences.ts'
import { alterEveryConfig, RESOURCES, TOPIC_NAME } from '../configs/generator.ts'
import { withApacheKafka } from '../support/brokers.ts'
import { documentedIds } from '../support/deviations.ts'

const missing = missingForApacheKafka()
const skip = missing && `needs ${missing}`
/** Equal errors prove little, so Kafka must accept at least this fraction of the alterations. */
const MIN_ACCEPTED = 0.04

const unusedDeviations = new Set(DEVIATIONS)

async function connect(t: Test, address: string): Promise<ConfigClient> {
  const session = new Session(...splitAddress(address), () => {})
  t.teardown(() => session.close())
  await createTopic(session, TOPIC_NAME)
  return new ConfigClient(session)
}

async function compare(
  t: Test,
  kafka: ConfigClient,
  samsa: ConfigClient,
  resource: Resource,
): Promise<void> {
  const differences: string[] = []
  let total = 0
  let accepted = 0
  const run = async (alteration: Alteration): Promise<Outcome> => {
    const [expected, actual] = await Promise.all([kafka.run(alteration), samsa.run(alteration)])
    total++
    if (expected.error === 'NONE') accepted++
    if (isSame(alteration, expected, actual)) return expected
    const deviation = deviationOf(alteration, expected, actual)
    if (deviation !== undefined) unusedDeviations.delete(deviation)
    else differences.push(JSON.stringify({ alteration, kafka: expected, samsa: actual }))
    return expected
  }
  await alterEveryConfig({ describe: (each) => kafka.describe(each), run }, resource)
  t.strictSame(differences, [])
  t.ok(accepted > total * MIN_ACCEPTED, `Kafka accepted ${accepted} of ${total} alterations`)
}

t.test('generated config changes have the same results as in Apache Kafka', { skip }, async (t) => {
  await using broker = await startWithKafkaDefaults({ logger: silentLogger })
  await withApacheKafka({ 'controller.quorum.append.linger.ms': '0' }, async (address) => {
    const kafka = await connect(t, address)
    const samsa = await connect(t, broker.bootstrapServers)
    for (const [name, resource] of Object.entries(RESOURCES)) {
      await t.test(name, (t) => compare(t, kafka, samsa, resource))
    }
  })
  t.strictSame([...unusedDeviations], [], 'every deviation occurs')
  for (const { id } of DEVIATIONS) t.ok(documentedIds.has(id), `${id} is documented`)
})
