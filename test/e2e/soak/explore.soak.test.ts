// @tools jdk kafka confluent-kafka
// @timeout 7200

// Explores every service of test/support/explore-cases.ts.
// The disturbances were tuned on these services, so the results do not predict a detection rate.
import { delimiter, join } from 'node:path'
import { t } from '#tap'
import { explore } from '../../../src/index.ts'
import { compileJava } from '../../support/clients/java.ts'
import { CASES, optionsOf, SERVICES } from '../../support/explore-cases.ts'

const REPLAYS = 20
const classPath = [join(process.env.KAFKA_HOME!, '*'), await compileJava(t, SERVICES)].join(
  delimiter,
)

/** Each service runs with plain results, and with a generated id and a timestamp in each. */
const ENVIRONMENTS: Record<string, string>[] = [{}, { GENERATED: '1' }]

t.jobs = 8
for (const each of CASES) {
  t.test(`${each.client}: ${each.name}`, async (t) => {
    const missed = []
    for (const env of ENVIRONMENTS) {
      const buggy = { ...optionsOf(each, 'buggy', classPath), env }
      // The short set must find each bug too.
      const quick = 'GENERATED' in env
      const { outcome, failure, trials, durationMs } = await explore({ ...buggy, quick })
      if (!t.equal(outcome, 'failed', 'the bug is found')) return
      const { id, symptom, evidence } = failure!
      t.equal(symptom, each.symptom, `${id} after ${trials.length} trials, ${durationMs} ms`, {
        evidence,
      })

      for (let i = 0; i < REPLAYS / ENVIRONMENTS.length; i++) {
        const { outcome, trials, unconfirmed } = await explore({ ...buggy, replay: id })
        if (outcome !== 'failed') missed.push({ outcome, trials, unconfirmed })
      }

      const twin = await explore({ ...optionsOf(each, 'correct', classPath), env })
      t.equal(twin.outcome, 'passed', `its twin passes ${twin.trials.length} trials`, {
        ...twin.failure,
      })
      t.strictSame(twin.missingResults, [])
    }
    t.ok(missed.length <= 1, `${REPLAYS - missed.length} of ${REPLAYS} replays fail`, { missed })
  })
}
