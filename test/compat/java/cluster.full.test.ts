// @tools kafka
// @weight 2
// @timeout 900

import { t } from '#tap'
import { installApacheKafka } from '../../support/apache-kafka/apache-kafka.ts'
import { NodeProcesses } from '../../support/node-processes.ts'
import { temporaryDirectory } from '../../support/teardown.ts'
import { CLUSTER_OPTIONS, clusterScenarios } from './cluster-scenarios.ts'
import { readGolden } from './golden.ts'
import { Session } from './session.ts'

t.before(() => installApacheKafka())

for (const [name, scenario] of Object.entries(clusterScenarios)) {
  t.test(`${name}: matches a three-node Apache Kafka cluster`, async (t) => {
    const dataDirectory = temporaryDirectory(t)
    const nodes = await NodeProcesses.in(dataDirectory, t, CLUSTER_OPTIONS)
    await nodes.startAll()
    const stop = async () => {
      await Promise.all([...nodes.running.keys()].map((id) => nodes.kill(id, 'SIGTERM')))
    }
    const session = new Session({ ...nodes.addresses, dataDirectory, stop })
    await scenario(session)
    t.strictSame(session.steps, await readGolden(name))
  })
}
