// @tools jdk latest-kafka go confluent-kafka
// @weight 2
// @timeout 600

import { type Test, t } from '#tap'
import { EXPIRY_MS } from '../../../src/tools/embedded/faults/strict/lifetimes.ts'
import { type Program, startPrograms } from './programs.ts'
import { readRecording } from './recording.ts'
import { startStrict } from './start-strict.ts'

/** A run is repeated only if it took long enough for a state to expire, as on an overloaded machine. */
const MAX_ATTEMPTS = 5
const TRANSIENT = /^Transient states.*\n {2}\w+ from .*: ([A-Z_]+|stale response) \(/m

const clients = await startPrograms(t)
t.jobs = clients.length

async function check(t: Test, nodes: number, programs: readonly Program[]): Promise<void> {
  await using brokers = await startStrict(nodes)
  for (const { name, isCareful, run } of programs) {
    const { runs, counts } = readRecording(nodes).programs[name]!
    const passes = counts.ok ?? 0
    const mustFail = passes < runs / 2
    // A cluster also shows metadata lag, which these programs rarely meet on Apache Kafka.
    const mustPass =
      isCareful || (passes === runs && (nodes === 1 || !/create-then-(list|describe)/.test(name)))
    if (!mustFail && !mustPass) continue
    let result = 'ok'
    let report = ''
    for (let attempt = 0; attempt < (mustFail ? MAX_ATTEMPTS : 1); attempt++) {
      await brokers.reset()
      const startMs = performance.now()
      result = await run(brokers.bootstrapServers, 'first-use')
      const mayHaveExpired = performance.now() - startMs >= EXPIRY_MS
      report = await brokers.report()
      if (!mayHaveExpired || (result !== 'ok' && TRANSIENT.test(report))) break
    }
    if (isCareful) t.equal(passes, runs, `${name} passes on Apache Kafka`)
    if (mustPass) {
      t.equal(result, 'ok', `${name} passes`)
      t.notMatch(report, /^Risky/m, `${name} causes no warning`)
    } else {
      t.ok(result !== 'ok' && result in counts, `${name} fails as on Apache Kafka: ${result}`)
      t.match(report, TRANSIENT, `the report explains ${name}`)
    }
  }
}

for (const programs of clients) {
  t.test(programs[0]!.name.split(' ')[0]!, { timeout: 400_000 }, async (t) => {
    for (const nodes of [1, 3]) await check(t, nodes, programs)
  })
}
