// Records Apache Kafka's results in the given degraded states, or in all of them.
//
//   node test/oracle/degraded/record.ts [STATE...]
import { writeFile } from 'node:fs/promises'
import { withKafka } from './kafka-cluster.ts'
import { recordingOf, resultsIn, states } from './states.ts'

const names = process.argv.slice(2)
const unknown = names.find((name) => !states.some((state) => state.name === name))
if (unknown !== undefined) throw new Error(`Unknown state ${unknown}`)

for (const state of states.filter(({ name }) => names.length === 0 || names.includes(name))) {
  const results = await withKafka(state.settings, (cluster) => resultsIn(state, cluster))
  await writeFile(recordingOf(state), `${JSON.stringify(results, null, 2)}\n`)
  console.log(`${state.name}: ${Object.keys(results).length} results`)
}
