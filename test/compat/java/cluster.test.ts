import t from 'tap'
import { installApacheKafka } from '../../support/apache-kafka/apache-kafka.js'
import { NodeProcesses } from '../../support/node-processes.js'
import { temporaryDirectory } from '../../support/teardown.js'
import { CLUSTER_OPTIONS, clusterScenarios } from './cluster-scenarios.js'
import { readGolden } from './golden.js'
import { Session } from './session.js'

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
