// @tools jdk latest-kafka
// @timeout 600

import { t } from '#tap'
import { systemRandom } from '../../src/env/random.ts'
import { installApacheKafka } from '../support/apache-kafka/apache-kafka.ts'
import { apacheKafkaDecisions, firstDifference } from '../support/authorizer/decisions.ts'
import { querySets } from '../support/authorizer/queries.ts'
import { startBroker } from '../support/full-waits.ts'
import { runAclCommands } from './authorizer/commands.ts'
import { withApacheKafka } from './support/brokers.ts'

const SETS = 1000

t.test('new authorization queries get the same decisions as in Apache Kafka', async (t) => {
  installApacheKafka()
  const seed = systemRandom.int(2 ** 32)
  const sets = querySets(seed, SETS)
  const decisions = apacheKafkaDecisions(sets)
  const differences = sets.flatMap((set, index) => firstDifference(set, decisions[index]!) ?? [])
  t.strictSame(differences.slice(0, 1), [], `seed ${seed}`)
})

t.test('kafka-acls.sh prints the same output', async (t) => {
  const config = {
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:ANONYMOUS',
  }
  const broker = await startBroker({ config })
  t.teardown(() => broker.close())
  const ours = await runAclCommands(broker.bootstrapServers)
  t.strictSame(ours, await withApacheKafka(config, runAclCommands))
  t.equal(ours['--list']!.length, 11, 'the exit code and the remaining ACLs')
})
