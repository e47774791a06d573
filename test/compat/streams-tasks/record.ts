// Records Apache Kafka's results for tests without Java: node test/compat/streams-tasks/record.ts
import { writeFileSync } from 'node:fs'
import { generateGroups } from '../../support/streams-tasks/groups.ts'
import { RECORDED_GROUPS, RECORDED_TOPOLOGIES } from '../../support/streams-tasks/recorded.ts'
import { assignWithSamsa } from '../../support/streams-tasks/samsa.ts'
import { generateTopologies } from '../../support/streams-tasks/topologies.ts'
import { runApacheKafka } from './apache-kafka.ts'

/** Most are short, so that a difference is easy to see; some things only show in larger ones. */
const SAMPLES = [
  { count: 150, minLength: 0, maxLength: 1000 },
  { count: 30, minLength: 2000, maxLength: 3000 },
]

async function record(file: string, inputs: readonly unknown[]): Promise<void> {
  const chosen = SAMPLES.flatMap(({ count, minLength, maxLength }) =>
    inputs
      .filter((each) => JSON.stringify(each).length >= minLength)
      .filter((each) => JSON.stringify(each).length < maxLength)
      .slice(0, count),
  )
  const responses = await runApacheKafka(chosen)
  const lines = chosen.map((question, index) =>
    JSON.stringify({ question, answer: responses[index] }),
  )
  writeFileSync(file, `${lines.join('\n')}\n`)
}

await record(RECORDED_TOPOLOGIES, generateTopologies(7, 1000))
await record(RECORDED_GROUPS, generateGroups(7, 1000, assignWithSamsa))
