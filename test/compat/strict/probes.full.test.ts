// @tools jdk latest-kafka go confluent-kafka
// @weight 2
// @timeout 600

import { t } from '#tap'
import { Prober, probeFirstUse, probeStartup } from './probes.ts'
import { readRecording } from './recording.ts'
import { startStrict } from './start-strict.ts'

/** One for each group API. */
const ROUNDS = 5
/** Every consumer retries a Fetch, so the profile does not fail it. */
const NOT_SHOWN = /: Fetch$/
/** Only the program `librdkafka create-then-read-watermarks` met this state on Apache Kafka. */
const FROM_PROGRAM = 'CreateTopics, partitions=6: ListOffsets: NOT_LEADER_OR_FOLLOWER'

/** Lists the states that Apache Kafka showed in more than a fraction of the runs. */
const kafkaStates = (nodes: number, fraction: number): string[] =>
  Object.entries(readRecording(nodes).probes).flatMap(([probe, { runs, counts }]) =>
    Object.keys(counts)
      .filter((state) => counts[state]! > fraction * runs && !NOT_SHOWN.test(probe))
      .map((state) => `${probe}: ${state}`),
  )

for (const nodes of [1, 3]) {
  t.test(
    `the transient states of ${nodes} node(s) are Apache Kafka's`,
    { timeout: 300_000 },
    async (t) => {
      await using brokers = await startStrict(nodes)
      const shown = new Set<string>()
      const prober = new Prober(brokers.bootstrapServers, (probe, { states }) => {
        for (const state of states) shown.add(`${probe}: ${state}`)
      })
      t.teardown(() => prober.close())
      for (let round = 0; round < ROUNDS; round++) {
        await probeStartup(prober)
        await probeFirstUse(prober, round)
        await brokers.reset()
      }
      const missing = kafkaStates(nodes, 0.5).filter((each) => !shown.has(each))
      t.strictSame(missing, [], 'it shows the frequent states')
      const recorded = [...kafkaStates(1, 0), ...kafkaStates(3, 0), FROM_PROGRAM]
      t.strictSame(
        [...shown].filter((each) => !recorded.includes(each)),
        [],
        'it shows only recorded states',
      )
      for (const api of ['CreateTopics', 'DeleteTopics'])
        t.equal(shown.has(`${api}: topic list: stale`), nodes > 1, api)
    },
  )
}
